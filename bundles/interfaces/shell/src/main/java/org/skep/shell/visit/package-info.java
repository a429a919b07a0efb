/** Command execution for other bundles, such as the dashboard. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.shell.visit;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
