/** Packs and unpacks directories, such as build contexts; shared by the Docker runtime and the remote client. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.archives;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
