package org.skep.control;

import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Version;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.NodeList;
import org.skep.protocol.control.RemoveNodeRequest;
import org.skep.protocol.control.UpdateNodeRequest;

/** Manages nodes. The name of a node is its host name. */
public final class Nodes extends ObjectReader<Node> {

    /** The error code of a demotion that would lose a stored image, a plug-in's jar or a release archive. */
    public static final String LAST_COPY = "LAST_COPY";

    private final Supplier<String> localNodeId;

    /** @param localNodeId resolves the reference "self", which the leader would resolve to its own ID */
    public Nodes(LeaderStub api, Supplier<String> localNodeId) {
        super(api, ControlGrpc.getListNodesMethod(), NodeList::getNodesList, ControlGrpc.getGetNodeMethod());
        this.localNodeId = localNodeId;
    }

    /**
     * Returns a node. If several nodes have the given host name and exactly one of them is not down, returns that node.
     */
    @Override
    public Node get(String reference) {
        return super.get(reference.equals("self") ? localNodeId.get() : reference);
    }

    /**
     * Like {@link #get}, but rejects a host name that several nodes share, because the user may want to remove the node
     * that is down.
     *
     * @throws SkepException {@code AMBIGUOUS}
     */
    public Node getForRemoval(String reference) {
        Node node = get(reference);
        if (node.getDescription().getHostname().equals(reference)
                && !node.getId().equals(reference)) {
            long matches = list().stream()
                    .filter(other -> other.getDescription().getHostname().equals(reference))
                    .count();
            if (matches > 1) {
                throw SkepException.user(
                        "AMBIGUOUS",
                        "node " + reference + " is ambiguous (" + matches + " matches found)",
                        "use the ID, which \"node ls\" shows");
            }
        }
        return node;
    }

    /**
     * Updates a node's specification, including its desired role. Requesting the current role is allowed and has no
     * effect.
     *
     * @param version the node version that {@code spec} was derived from
     * @throws SkepException {@code LAST_MANAGER}; {@code QUORUM_LOSS} if too few of the remaining managers
     *     are reachable; {@code NODE_DOWN} when promoting a node that is down; {@link #LAST_COPY}
     */
    public Node update(String id, long version, NodeSpec spec) {
        return update(id, version, spec, false);
    }

    /** @param force true to demote a manager in spite of {@link #LAST_COPY} */
    public Node update(String id, long version, NodeSpec spec, boolean force) {
        return api.call(leader -> leader.updateNode(UpdateNodeRequest.newBuilder()
                .setId(id)
                .setVersion(Version.newBuilder().setIndex(version))
                .setSpec(spec)
                .setForce(force)
                .build()));
    }

    /**
     * Removes a node from the swarm and revokes its certificate.
     *
     * @param force true to remove a node that is not down
     * @throws SkepException {@code NODE_NOT_DOWN}; {@code NODE_IS_MANAGER}, even with {@code force}
     */
    public void remove(String reference, boolean force) {
        String id = getForRemoval(reference).getId();
        api.call(leader -> leader.removeNode(
                RemoveNodeRequest.newBuilder().setReference(id).setForce(force).build()));
    }
}
