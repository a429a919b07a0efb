/** Installs, updates and removes bundles while the node runs. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.plugins;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
