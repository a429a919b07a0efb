package org.skep.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeSpec;

class NodesTest {

    /** Resolves every reference to the first node. */
    private record FixedNodes(List<Node> list) implements Nodes {

        @Override
        public Node get(String reference) {
            return list.get(0);
        }

        @Override
        public Node update(String id, long version, NodeSpec spec, boolean force) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void remove(String reference, boolean force) {
            throw new UnsupportedOperationException();
        }
    }

    private static Node node(String id, String hostname) {
        return Node.newBuilder()
                .setId(id)
                .setDescription(NodeDescription.newBuilder().setHostname(hostname))
                .build();
    }

    @Test
    void removalRequiresAnIdOrAUniqueName() {
        Node live = node("n1", "host1");
        Nodes twins = new FixedNodes(List.of(live, node("n2", "host1")));

        assertThatThrownBy(() -> twins.getForRemoval("host1")).hasMessage("node host1 is ambiguous (2 matches found)");
        assertThat(twins.getForRemoval("n1")).isEqualTo(live);
        assertThat(new FixedNodes(List.of(live, node("n2", "host2"))).getForRemoval("host1"))
                .isEqualTo(live);
    }
}
