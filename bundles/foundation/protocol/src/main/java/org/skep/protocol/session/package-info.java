/** The session between a worker and a manager, independent of the transport. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.protocol.session;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
