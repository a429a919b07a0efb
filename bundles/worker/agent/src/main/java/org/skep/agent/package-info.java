/** The node agent, which runs the tasks that a manager assigns to this node. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.agent;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
