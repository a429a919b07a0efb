/** HTTP/1.1 over any connection. Listeners pass connections to the server, and handlers respond to requests. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.http;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
