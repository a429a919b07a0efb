/** Backup settings, copies and removal of volumes. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support.volume;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
