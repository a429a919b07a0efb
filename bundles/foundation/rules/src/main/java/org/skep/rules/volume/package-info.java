/** The rules for volume data that managers, commands and features share. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.rules.volume;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
