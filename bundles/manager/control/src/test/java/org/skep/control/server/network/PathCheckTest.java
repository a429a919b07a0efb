package org.skep.control.server.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Network;
import org.skep.protocol.reach.NetworkPath;

class PathCheckTest {

    private final ManagerFixture manager = ManagerFixture.leading();

    private List<String> suspects(String... peersOfB) {
        List<NetworkPath> paths = Stream.of(peersOfB)
                .map(peer -> NetworkPath.newBuilder()
                        .setFromNode(peer)
                        .setToNode("b")
                        .setTrouble("a firewall")
                        .build())
                .toList();
        return PathCheck.findings(Network.getDefaultInstance(), paths, manager.store.view()).stream()
                .flatMap(finding -> finding.node().stream())
                .toList();
    }

    @Test
    void namesBothEndsUnlessOneHasMoreFailures() {
        List.of("a", "b", "c").forEach(id -> manager.givenNode(id, id));

        assertThat(suspects("a")).containsExactly("a", "b");
        assertThat(suspects("a", "c")).containsExactly("b");
    }
}
