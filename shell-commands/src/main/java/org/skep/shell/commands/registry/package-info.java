/** The login and logout commands, and the stored credentials for registries. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.shell.commands.registry;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
