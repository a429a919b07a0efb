package org.skep.plugin.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.ErrorCodes;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Cluster;
import org.skep.protocol.extension.ControllerStatus;
import org.skep.store.loop.Loop;
import org.skep.store.loop.ThreadLoops;
import org.skep.store.testing.ManualLoops;

/** Tests a controller that hangs. The controller has a real thread, and the watchdog has a manual clock. */
@Timeout(120)
class ControllerRunnerTest {

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ManualLoops watchdog = new ManualLoops();
    private final BlockingQueue<Swarm> calls = new LinkedBlockingQueue<>();
    private final Semaphore finishCall = new Semaphore(0);
    private final AtomicInteger interruptedAtStart = new AtomicInteger();
    private final Loop loop = new ThreadLoops().open("controller");

    private final Controller controller = new Controller() {
        @Override
        public String name() {
            return "slow";
        }

        @Override
        public Set<Topic> topics() {
            return Set.of();
        }

        @Override
        public Optional<Duration> reconcile(Swarm swarm) {
            interruptedAtStart.addAndGet(Thread.currentThread().isInterrupted() ? 1 : 0);
            calls.add(swarm);
            finishCall.acquireUninterruptibly();
            return Optional.empty();
        }
    };

    private final ControllerRunner runner = new ControllerRunner(
            "org.example",
            controller,
            new SwarmContext(manager.access, new PluginWatches(watchdog), ids -> Map.of(), watchdog.clock()),
            (transaction, precondition) -> precondition.run(),
            loop,
            watchdog.open("watchdog"),
            new ThreadLoops());

    @AfterEach
    void close() {
        runner.close();
        finishCall.release(10);
        loop.close();
    }

    private void createCluster() {
        manager.store.write(tx -> tx.create(Cluster.newBuilder().setId("c").build()));
    }

    @Test
    void hungCallLosesItsWritesAndIsRestartedWhenItReturns() throws Exception {
        createCluster();
        runner.start(manager.store);
        Swarm hung = calls.take();
        hung.update(tx -> tx.event("early", "", Map.of()));

        watchdog.advance(Duration.ofMinutes(1));

        assertThat(runner.status().getState()).isEqualTo(ControllerStatus.State.HUNG);
        assertRefused(ErrorCodes.NO_LEADER, "controller slow", () -> hung.update(tx -> tx.event("late", "", Map.of())));

        finishCall.release();
        calls.take().update(tx -> tx.event("again", "", Map.of()));

        assertThat(runner.status())
                .isEqualTo(ControllerStatus.newBuilder()
                        .setName("slow")
                        .setFailures(1)
                        .setLastError("a call took longer than 60 s")
                        .build());
        assertThat(interruptedAtStart).hasValue(0);
    }

    @Test
    void leaderChangeDoesNotWaitForARunningCall() throws Exception {
        createCluster();
        runner.start(manager.store);
        Swarm deposed = calls.take();

        runner.stop();
        runner.start(manager.store);

        assertRefused(ErrorCodes.NO_LEADER, "was stopped", () -> deposed.update(tx -> tx.event("late", "", Map.of())));
        assertThat(calls).isEmpty();
        finishCall.release();
        assertThat(calls.take()).isNotSameAs(deposed);
        assertThat(interruptedAtStart).hasValue(0);
    }
}
