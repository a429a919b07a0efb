/** Swarm-wide operations: settings, backups, plug-ins, upgrades and registry credentials. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.server.cluster;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
