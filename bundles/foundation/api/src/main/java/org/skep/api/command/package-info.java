/** The API for commands of the {@code swarm>} shell. Each command is one class, registered as a service. */
@Version("0.7.0")
@Export
package org.skep.api.command;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
