/** Backups of the whole state, and their file format. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.backup.file;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
