/** Determines which nodes can run a task, and explains why the others cannot. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.rules.placement;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
