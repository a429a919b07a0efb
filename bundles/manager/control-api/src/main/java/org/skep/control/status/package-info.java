/** Service status and convergence. The shell, the dashboard and the API all use these rules. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.status;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
