package org.skep.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;

class NodesTest {

    /** Resolves a name to the first node that has the name. */
    private static Nodes nodes(List<Node> all) {
        return new StubControl(new FakeLeader().nodes(() -> all)).nodes();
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
        Nodes twins = nodes(List.of(live, node("n2", "host1")));

        assertThatThrownBy(() -> twins.getForRemoval("host1")).hasMessage("node host1 is ambiguous (2 matches found)");
        assertThat(twins.getForRemoval("n1")).isEqualTo(live);
        assertThat(nodes(List.of(live, node("n2", "host2"))).getForRemoval("host1"))
                .isEqualTo(live);
    }
}
