/** Finds, measures, copies and deletes the data of this node's volumes. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.agent.volume;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
