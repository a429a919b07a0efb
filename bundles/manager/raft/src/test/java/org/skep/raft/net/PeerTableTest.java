package org.skep.raft.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerTableTest {

    private final List<Address> unreachable = new ArrayList<>();
    private final PeerTable table = new PeerTable("a", 16, unreachable::add);
    private final RaftPeer peer = table.register("b", UUID.randomUUID()).orElseThrow();

    @BeforeEach
    void receiveHeartbeat() {
        peer.reachable(true);
    }

    @Test
    void silentPeerIsUnreachableAfterTheGivenNumberOfHeartbeats() {
        missHeartbeats(15);
        assertThat(unreachable).isEmpty();

        missHeartbeats(1);
        assertThat(unreachable).containsExactly(peer.address());
    }

    @Test
    void higherNumberDoesNotDelayTheDetectionOfAClosedConnection() {
        table.onConnectionClosed(peer);
        missHeartbeats(2);

        assertThat(unreachable).containsExactly(peer.address());
    }

    private void missHeartbeats(int count) {
        for (int i = 0; i < count; i++) {
            table.countMissedHeartbeat();
        }
    }
}
