/** The generations of a swarm, and the rule that decides between them after a split. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.store.generation;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
