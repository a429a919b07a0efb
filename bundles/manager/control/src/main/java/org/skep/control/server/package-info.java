/** The server side of the Control API: gRPC bindings, access to the store, and helpers for all object kinds. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.server;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
