/**
 * gRPC calls between nodes: connections, caller identity and errors. Managers serve every registered
 * {@code io.grpc.BindableService}.
 */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.rpc;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
