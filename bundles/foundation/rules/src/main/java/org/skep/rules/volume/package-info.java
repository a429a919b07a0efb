/** The rules for volume data that the scheduler, the orchestrator and the Control API share. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.rules.volume;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
