/** A minimal HTTP client that works over any connection. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.http.client;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
