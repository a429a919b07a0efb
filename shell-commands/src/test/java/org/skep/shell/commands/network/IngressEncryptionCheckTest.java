package org.skep.shell.commands.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.check.Finding;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;

class IngressEncryptionCheckTest {

    /** Returns the remedies for a swarm with one node for each WireGuard key. */
    private static List<String> check(ClusterSpec.Builder spec, String... keys) {
        List<Node> nodes = new ArrayList<>();
        for (String key : keys) {
            Node.Builder node = Node.newBuilder().setId("node" + key);
            node.getStatusBuilder().setState(NodeStatus.State.READY);
            node.getDescriptionBuilder().getNetworkingBuilder().setPublicKey(key);
            node.getDescriptionBuilder()
                    .getEngineBuilder()
                    .addPluginsBuilder()
                    .setType("Network")
                    .setName("overlay");
            nodes.add(node.build());
        }
        return IngressEncryptionCheck.check(spec.build(), nodes).stream()
                .map(Finding::fix)
                .toList();
    }

    @Test
    void namesTheCommandUntilAnAdminHasChosen() {
        assertThat(check(ClusterSpec.newBuilder(), "a", "b"))
                .singleElement()
                .asString()
                .contains("swarm update --encrypt-ingress");
        assertThat(check(ClusterSpec.newBuilder(), "a")).isEmpty();
        assertThat(check(ClusterSpec.newBuilder().setEncryptIngress(false), "a", "b"))
                .isEmpty();
        assertThat(check(ClusterSpec.newBuilder().setEncryptIngress(true), "a", "b"))
                .isEmpty();
    }

    @Test
    void reportsANodeThatCannotEncrypt() {
        assertThat(check(ClusterSpec.newBuilder().setEncryptIngress(true), "a", ""))
                .singleElement()
                .asString()
                .startsWith("Install what");
    }
}
