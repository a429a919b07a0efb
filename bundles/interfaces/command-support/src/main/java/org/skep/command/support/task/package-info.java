/** Runs commands in tasks. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support.task;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
