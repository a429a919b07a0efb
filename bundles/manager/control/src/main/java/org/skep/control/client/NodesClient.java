package org.skep.control.client;

import java.util.List;
import java.util.function.Supplier;
import org.skep.control.LeaderStub;
import org.skep.control.Nodes;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Version;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.NodeList;
import org.skep.protocol.control.Reference;
import org.skep.protocol.control.RemoveNodeRequest;
import org.skep.protocol.control.UpdateNodeRequest;

/**
 * Implements {@link Nodes} with calls to the leader.
 *
 * @param localNodeId supplies the ID of this node. The client resolves the reference "self", because the leader would resolve
 *     that reference to the leader's own ID.
 */
record NodesClient(LeaderStub api, Supplier<String> localNodeId) implements Nodes {

    @Override
    public List<Node> list() {
        return api.list(leader -> leader.listNodes(ListRequest.getDefaultInstance()), NodeList::getNodesList);
    }

    @Override
    public Node get(String reference) {
        Reference resolved = LeaderStub.reference(resolved(reference));
        return api.call(leader -> leader.getNode(resolved));
    }

    @Override
    public Node update(String id, long version, NodeSpec spec, boolean force) {
        return api.call(leader -> leader.updateNode(UpdateNodeRequest.newBuilder()
                .setId(id)
                .setVersion(Version.newBuilder().setIndex(version))
                .setSpec(spec)
                .setForce(force)
                .build()));
    }

    @Override
    public void remove(String reference, boolean force) {
        String id = getForRemoval(reference).getId();
        api.call(leader -> leader.removeNode(
                RemoveNodeRequest.newBuilder().setReference(id).setForce(force).build()));
    }

    private String resolved(String reference) {
        return reference.equals("self") ? localNodeId.get() : reference;
    }
}
