/** HTTP endpoints of plug-ins for other systems. */
@Version("0.1.0")
@Export
package org.skep.api.webhook;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
