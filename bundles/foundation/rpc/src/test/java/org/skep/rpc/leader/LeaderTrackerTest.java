package org.skep.rpc.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.skep.rpc.testing.TestConsensus;
import org.skep.rpc.transport.RpcThreads;

class LeaderTrackerTest {

    @Test
    void timeoutDuringLeaderChangeKeepsOtherCallsWaiting() throws Exception {
        RpcThreads threads = new RpcThreads();
        try {
            LeaderTracker leaders = new LeaderTracker(threads);
            TestConsensus consensus = new TestConsensus("m2");
            leaders.bindConsensus(consensus);
            long before = leaders.changeCount();
            consensus.lead("m1");
            long now = System.nanoTime();

            assertThat(leaders.scheduleRetry(before, now, () -> {})).isFalse();

            long later = now + TimeUnit.MINUTES.toNanos(1);
            assertThat(leaders.scheduleRetry(leaders.changeCount(), later, () -> {}))
                    .isTrue();
            assertThat(leaders.scheduleRetry(leaders.changeCount(), now, () -> {}))
                    .isFalse();
            assertThat(leaders.scheduleRetry(leaders.changeCount(), later, () -> {}))
                    .as("no leader change since the timeout")
                    .isFalse();
        } finally {
            threads.close();
        }
    }
}
