package org.skep.alerts.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.alerts.channel.Channels;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.state.NotifierStatus;
import org.skep.alerts.testing.RecordingChannel;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Delivery;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.SecretValue;
import org.skep.testkit.TestSwarm;

/** Tests sources and channels that never return and ignore interrupts. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HungPluginsTest {

    private final TestSwarm swarm = new TestSwarm();
    private final RecordingChannel channel = new RecordingChannel();
    private final EvaluationController evaluation = new EvaluationController();
    private final Semaphore release = new Semaphore(0);
    private final AtomicInteger hungCalls = new AtomicInteger();

    private record Source(String name, Supplier<List<Condition>> supplier) implements ConditionSource {
        @Override
        public List<Condition> conditions() {
            return supplier.get();
        }
    }

    @BeforeEach
    void startControllers() throws InterruptedException {
        Channels channels = new Channels();
        channels.addChannel(channel);
        swarm.start(evaluation);
        swarm.start(new DeliveryController(channels));
        addNotifier("ops");
    }

    @AfterEach
    void close() {
        release.release(1_000);
        swarm.close();
    }

    private void addNotifier(String name) throws InterruptedException {
        Notifier notifier = new Notifier(
                name,
                name,
                "fake",
                new SecretValue(name),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        swarm.swarm().update(tx -> tx.put(Notifier.TYPE, name, notifier));
    }

    private void report(String subject) {
        Condition condition =
                new Condition("broken", subject, Optional.empty(), Severity.WARNING, "Broken", Duration.ZERO);
        evaluation.addSource(new Source(subject, () -> List.of(condition)));
    }

    private <T> T hang(T result) {
        hungCalls.incrementAndGet();
        release.acquireUninterruptibly();
        return result;
    }

    private void advanceUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
            swarm.advance(Duration.ofSeconds(5));
        }
    }

    @Test
    void hungSourceDoesNotStallOtherSources() {
        evaluation.addSource(new Source("hung", () -> hang(List.<Condition>of())));
        advanceUntil(() -> hungCalls.get() > 0);
        swarm.advance(Duration.ofMinutes(5));
        swarm.changeLeader();

        report("web");
        advanceUntil(() -> channel.accepted("ops").contains("firing broken/web"));

        assertThat(hungCalls).hasValue(1);
        assertThat(swarm.failures()).isEmpty();
    }

    @Test
    void hungChannelDoesNotStallOtherNotifiers() throws Exception {
        addNotifier("hung");
        channel.respond("hung", () -> hang(new Delivery.Sent()));
        report("db");
        advanceUntil(() -> hungCalls.get() > 0);
        swarm.advance(Duration.ofMinutes(5));

        report("web");
        advanceUntil(() -> channel.accepted("ops").contains("firing broken/web"));

        assertThat(hungCalls).hasValue(1);
        assertThat(NotifierStatus.all(swarm.view()))
                .filteredOn(status -> status.name().equals("hung"))
                .extracting(NotifierStatus::error)
                .containsExactly("the channel did not return within 20 s");

        release.release(1_000);
        advanceUntil(() -> channel.accepted("hung").contains("firing broken/web"));
    }
}
