package org.skep.rpc.server;

import java.util.Map;
import java.util.Set;
import org.skep.protocol.CAGrpc;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.LogBrokerGrpc;
import org.skep.protocol.NodeCAGrpc;
import org.skep.protocol.ResourceAllocatorGrpc;
import org.skep.protocol.file.FilesGrpc;
import org.skep.protocol.generation.GenerationsGrpc;
import org.skep.protocol.image.ImageStoreGrpc;
import org.skep.protocol.life.LifeGrpc;
import org.skep.protocol.pulse.PulseGrpc;
import org.skep.protocol.reach.ReachGrpc;

/** The identity that a gRPC method requires. Methods that are not listed here require a manager. */
enum AuthorizationPolicy {
    /** Any client, including those without a certificate. */
    ANYONE,
    /** Every node that has a certificate of this swarm, even if the node was removed. */
    CURRENT_OR_REMOVED_NODE,
    /** Every node of this swarm. */
    NODE,
    /** Managers of this swarm. */
    MANAGER;

    private static final Set<String> PUBLIC_METHODS = Set.of(
            CAGrpc.getGetRootCACertificateMethod().getFullMethodName(),
            NodeCAGrpc.getIssueNodeCertificateMethod().getFullMethodName(),
            NodeCAGrpc.getNodeCertificateStatusMethod().getFullMethodName());

    private static final Map<String, AuthorizationPolicy> POLICY_BY_SERVICE = Map.of(
            DispatcherGrpc.SERVICE_NAME, NODE,
            LogBrokerGrpc.SERVICE_NAME, NODE,
            ResourceAllocatorGrpc.SERVICE_NAME, NODE,
            LifeGrpc.SERVICE_NAME, NODE,
            PulseGrpc.SERVICE_NAME, NODE,
            ReachGrpc.SERVICE_NAME, NODE,
            ImageStoreGrpc.SERVICE_NAME, NODE,
            FilesGrpc.SERVICE_NAME, NODE,
            GenerationsGrpc.SERVICE_NAME, CURRENT_OR_REMOVED_NODE);

    /** @param method as {@code package.Service/Method} */
    static AuthorizationPolicy forMethod(String method) {
        if (PUBLIC_METHODS.contains(method)) {
            return ANYONE;
        }
        return POLICY_BY_SERVICE.getOrDefault(method.substring(0, method.lastIndexOf('/')), MANAGER);
    }
}
