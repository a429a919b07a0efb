/** Handles requests from managers: exec, logs, statistics, process lists, network checks, volume deletion and user updates. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.agent.request;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
