/** Runs commands in tasks and queries their processes and resource usage. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.server.exec;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
