/** Changes secrets and configs, and updates the services that use them. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.server.content.write;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
