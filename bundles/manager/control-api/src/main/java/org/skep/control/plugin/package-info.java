/** Calls the services that plug-ins register, so that a plug-in that fails or hangs affects only its own results. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.plugin;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
