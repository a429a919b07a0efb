/** The Control API: all operations that read or change the swarm, independent of the transport. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
