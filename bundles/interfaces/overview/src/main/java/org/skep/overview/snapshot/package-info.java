/** The state of the swarm as the overview and the dashboard show it. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.overview.snapshot;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
