/** The shell's users, with their keys and roles. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.access.users;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
