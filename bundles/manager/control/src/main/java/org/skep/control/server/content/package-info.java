/** Reads secrets and configs and their versions. "Content" means either of the two. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.server.content;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
