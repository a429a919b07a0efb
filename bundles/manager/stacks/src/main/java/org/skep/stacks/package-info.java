/** Deploys, rolls back and removes stacks. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.stacks;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
