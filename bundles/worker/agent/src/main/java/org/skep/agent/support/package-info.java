/** The drivers of this node, and the helpers that the parts of the agent share. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.agent.support;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
