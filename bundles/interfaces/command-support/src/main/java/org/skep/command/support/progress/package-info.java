/** Waits for an operation, and shows its progress. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support.progress;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
