/** The options and the output of commands that show logs. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support.log;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
