/** Lets commands use features of bundles that may be stopped. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.shell.feature;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
