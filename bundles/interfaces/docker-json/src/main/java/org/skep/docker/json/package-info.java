/** Converts swarm objects to and from Docker API JSON. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.docker.json;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
