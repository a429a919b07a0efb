/** Reads Compose projects, and shows the changes of stacks. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support.stack;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
