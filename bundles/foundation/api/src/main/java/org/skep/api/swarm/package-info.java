/** Replicated state for plug-ins: the swarm's objects, a plug-in's own resources, transactions and controllers. */
@Version("0.6.0")
@Export
package org.skep.api.swarm;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
