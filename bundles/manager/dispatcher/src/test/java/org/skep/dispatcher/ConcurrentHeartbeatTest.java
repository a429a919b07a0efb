package org.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.skep.protocol.NodeStatus.State;

/** Heartbeats arrive on other threads, so one can arrive in the middle of a liveness check. */
class ConcurrentHeartbeatTest extends RemoteSessionFixture {

    @Test
    void heartbeatDuringLivenessCheckCounts() {
        RemoteWorker worker = open(daemon());
        sendHeartbeatsFor(worker, Duration.ofMinutes(1));
        consensus.onStatusCall = () -> {
            consensus.onStatusCall = () -> {};
            loops.stall(Duration.ofMillis(700));
            worker.heartbeat();
        };

        loops.advance(Duration.ofSeconds(1));

        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
    }
}
