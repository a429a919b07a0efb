/** The memory limit that the shell, the Docker API and the dashboard share for their responses. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.shell.budget;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
