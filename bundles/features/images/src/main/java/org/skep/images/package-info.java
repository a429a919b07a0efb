/** The container images that the managers store for all nodes. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.images;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
