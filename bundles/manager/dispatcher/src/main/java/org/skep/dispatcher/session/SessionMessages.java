package org.skep.dispatcher.session;

import org.skep.protocol.Node;
import org.skep.protocol.Peer;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.TrustedRoots;
import org.skep.protocol.WeightedPeer;
import org.skep.store.View;

/** Builds session messages. Each contains the node object, the managers, the network keys and the root CA. */
final class SessionMessages {

    private static final int MANAGER_WEIGHT = 10;

    private SessionMessages() {}

    static SessionMessage of(String sessionId, Node node, View view) {
        SessionMessage.Builder message =
                SessionMessage.newBuilder().setSessionId(sessionId).setNode(node);
        for (Node other : view.nodes().all()) {
            if (other.hasManagerStatus()) {
                message.addManagers(WeightedPeer.newBuilder()
                        .setPeer(Peer.newBuilder()
                                .setNodeId(other.getId())
                                .setAddr(other.getManagerStatus().getAddr()))
                        .setWeight(MANAGER_WEIGHT));
            }
        }
        view.cluster()
                .ifPresent(cluster -> message.addAllNetworkBootstrapKeys(cluster.getNetworkBootstrapKeysList())
                        .setRootCA(TrustedRoots.of(cluster.getRootCa())));
        return message.build();
    }
}
