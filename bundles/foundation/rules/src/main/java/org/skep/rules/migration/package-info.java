/** Converts the stored state of earlier versions. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.rules.migration;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
