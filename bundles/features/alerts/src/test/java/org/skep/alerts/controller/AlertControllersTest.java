package org.skep.alerts.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.alerts.channel.Channels;
import org.skep.alerts.channel.HttpSender;
import org.skep.alerts.channel.NtfyChannel;
import org.skep.alerts.condition.SwarmConditions;
import org.skep.alerts.state.Alert;
import org.skep.alerts.state.AlertStatus;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.state.NotifierStatus;
import org.skep.alerts.state.OutboxEntry;
import org.skep.alerts.state.Silence;
import org.skep.alerts.testing.Receiver;
import org.skep.alerts.testing.RecordingChannel;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Delivery;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.api.swarm.SecretValue;
import org.skep.testkit.TestSwarm;

class AlertControllersTest {

    /** The controllers wait for each call, so that the results do not depend on the speed of threads. */
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final TestSwarm swarm = new TestSwarm();
    private final RecordingChannel channel = new RecordingChannel();
    private final Channels channels = new Channels();
    private final Source source = new Source();
    private final EvaluationController evaluation = new EvaluationController(WAIT);

    private static final class Source implements ConditionSource {
        private Supplier<List<Condition>> conditions = List::of;

        @Override
        public String name() {
            return "test";
        }

        @Override
        public List<Condition> conditions() {
            return conditions.get();
        }
    }

    @BeforeEach
    void startControllers() throws InterruptedException {
        channels.addChannel(channel);
        evaluation.addSource(source);
        swarm.start(evaluation);
        swarm.start(new DeliveryController(channels, WAIT));
        addNotifier("ops", Optional.empty());
    }

    @Test
    void sendsTheAlertAboutAFullDiskWithoutStoringAnything() throws InterruptedException {
        FullDiskNotifier disk = new FullDiskNotifier(swarm.swarm(), channels, null);
        String url = Notifier.named(swarm.swarm().localView(), "ops").url().reveal();
        channel.respond(url, () -> new Delivery.Failed("refused", Duration.ZERO));
        disk.report("host1", true);
        channel.respond(url, Delivery.Sent::new);

        for (boolean full : List.of(true, true, false, false)) {
            disk.report("host1", full);
        }

        assertThat(channel.accepted(url))
                .containsExactly("firing manager-disk-full/host1", "resolved manager-disk-full/host1");
        assertThat(Alert.all(swarm.swarm().localView())).isEmpty();
    }

    @AfterEach
    void closeSwarm() {
        swarm.close();
    }

    /** The notifier's URL is its name. */
    private void addNotifier(String name, Optional<String> stack) throws InterruptedException {
        String id = UUID.randomUUID().toString();
        Notifier notifier = new Notifier(
                id, name, "fake", new SecretValue(name), Optional.empty(), stack, Optional.empty(), Optional.empty());
        swarm.swarm().update(tx -> tx.put(Notifier.TYPE, name, notifier));
    }

    private static Condition condition(String type, String subject, Optional<String> stack, String summary) {
        return new Condition(type, subject, stack, Severity.WARNING, summary, Duration.ofMinutes(1));
    }

    private static Condition broken(String subject) {
        return condition("broken", subject, Optional.empty(), "Broken");
    }

    private void report(Condition... conditions) {
        List<Condition> list = List.of(conditions);
        source.conditions = () -> list;
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i += 5) {
            swarm.advance(Duration.ofSeconds(5));
        }
    }

    private void reject(Duration retryAfter) {
        channel.respond("ops", () -> new Delivery.Failed("busy", retryAfter));
    }

    /** Lets each attempt fail whose subject starts with {@code bad}. */
    private void failBadSubjects(Duration retryAfter) {
        channel.respondToEach(
                "ops",
                sent -> sent.condition().subject().startsWith("bad")
                        ? new Delivery.Failed("internal error", retryAfter)
                        : new Delivery.Sent());
    }

    private List<String> states() {
        return AlertStatus.all(swarm.view(), swarm.now()).stream()
                .map(AlertStatus::state)
                .toList();
    }

    private NotifierStatus notifierStatus() {
        return NotifierStatus.all(swarm.view()).get(0);
    }

    @Test
    void firesAfterDelayAndResolves() {
        report(broken("web"));
        pass(50);
        assertThat(states()).containsExactly("Pending");
        assertThat(channel.attempts()).isEmpty();

        pass(120);
        assertThat(states()).containsExactly("Firing");
        assertThat(channel.accepted("ops")).containsExactly("firing broken/web");

        report();
        pass(15);
        assertThat(states()).containsExactly("Resolving");
        pass(30);
        assertThat(states()).isEmpty();
        assertThat(channel.accepted("ops")).containsExactly("firing broken/web", "resolved broken/web");
        assertThat(swarm.events()).extracting(TestSwarm.Event::action).containsExactly("firing", "resolved");
        assertThat(swarm.failures()).isEmpty();
    }

    @Test
    void sendsNothingForShortCondition() {
        report(broken("web"));
        pass(40);
        report();
        pass(120);

        assertThat(channel.attempts()).isEmpty();
        assertThat(Alert.all(swarm.view())).isEmpty();
    }

    @Test
    void sendsOneMessageForConditionWithShortGaps() {
        for (int i = 0; i < 10; i++) {
            report(broken("web"));
            pass(15);
            report();
            pass(15);
        }

        assertThat(channel.accepted("ops")).containsExactly("firing broken/web");
    }

    @Test
    void keepsDelayAndQueueAcrossLeaderChanges() {
        reject(Duration.ZERO);
        report(broken("web"));
        for (int i = 0; i < 4; i++) {
            pass(20);
            swarm.changeLeader();
        }
        assertThat(notifierStatus()).isEqualTo(new NotifierStatus("ops", "fake", "", "Failing", 1, "busy"));
        report();
        pass(45);
        swarm.changeLeader();

        channel.respond("ops", Delivery.Sent::new);
        pass(150);

        assertThat(channel.accepted("ops")).containsExactly("firing broken/web", "resolved broken/web");
        Set<String> ids = channel.attempts().stream()
                .map(attempt -> attempt.notification().id())
                .collect(Collectors.toSet());
        assertThat(ids).hasSize(2);
    }

    @Test
    void repeatsMessageIfItsDeliveryWasNotRecorded() {
        channel.respond("ops", () -> {
            channel.respond("ops", Delivery.Sent::new);
            swarm.failNextCommit(false);
            return new Delivery.Sent();
        });
        report(broken("web"));
        pass(90);

        assertThat(channel.attempts()).hasSize(2);
        assertThat(channel.attempts().get(1)).isEqualTo(channel.attempts().get(0));
    }

    @Test
    void queuesOneMessageIfOutcomeOfEvaluationIsUnknown() {
        report(broken("web"));
        pass(30);
        swarm.failNextCommit(true);
        pass(90);

        assertThat(swarm.failures()).hasSize(1);
        assertThat(channel.accepted("ops")).containsExactly("firing broken/web");
    }

    @Test
    void obeysRetryAfterWithoutDelayingOtherNotifiers() throws Exception {
        addNotifier("dev", Optional.empty());
        reject(Duration.ofMinutes(10));
        report(broken("db"), broken("web"));
        pass(90);
        assertThat(channel.accepted("dev")).hasSize(2);

        channel.respond("ops", Delivery.Sent::new);
        pass(500);
        assertThat(channel.accepted("ops")).isEmpty();
        pass(120);
        assertThat(channel.accepted("ops")).containsExactly("firing broken/db", "firing broken/web");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void sendsLaterMessagesPastMessagesThatKeepFailing(int retryAfterSeconds) {
        failBadSubjects(Duration.ofSeconds(retryAfterSeconds));
        report(broken("bad1"), broken("bad2"));
        pass(900);

        report(broken("bad1"), broken("bad2"), broken("web"));
        pass(100);

        assertThat(channel.accepted("ops")).containsExactly("firing broken/web");
        assertThat(notifierStatus()).isEqualTo(new NotifierStatus("ops", "fake", "", "Failing", 2, "internal error"));
    }

    @Test
    @Tag("slow")
    void keepsOrderOfOneAlertAndDiscardsItsMessagesAnHourAfterALaterMessage() {
        channel.respondToEach(
                "ops",
                sent -> sent.condition().subject().equals("bad") && !sent.resolved()
                        ? new Delivery.Failed("internal error", Duration.ZERO)
                        : new Delivery.Sent());
        report(broken("bad"));
        pass(75);
        report(broken("web"));
        pass(3000);
        assertThat(channel.accepted("ops")).containsExactly("firing broken/web");

        pass(1200);
        assertThat(channel.accepted("ops")).containsExactly("firing broken/web", "resolved broken/bad");
        assertThat(notifierStatus().queued()).isZero();
        assertThat(notifierStatus().error()).isEqualTo("discarded a message of broken/bad: internal error");

        pass(3600);
        assertThat(notifierStatus().state()).isEqualTo("Ready");
    }

    @Test
    @Tag("slow")
    void keepsAllMessagesAndTheirOrderDuringLongOutage() {
        reject(Duration.ZERO);
        report(broken("a"));
        pass(100);
        report(broken("a"), broken("b"));
        pass(100);
        report(broken("a"), broken("b"), broken("c"));
        pass(7200);

        channel.respond("ops", Delivery.Sent::new);
        pass(305);

        assertThat(channel.accepted("ops")).containsExactly("firing broken/a", "firing broken/b", "firing broken/c");
    }

    @Test
    void discardsMessageThatReceiverRejectsThreeTimes() throws Exception {
        try (Receiver receiver = new Receiver()) {
            channels.addChannel(new NtfyChannel(new HttpSender()));
            Notifier notifier = new Notifier(
                    "id",
                    "ops",
                    "ntfy",
                    receiver.url(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
            swarm.swarm().update(tx -> tx.put(Notifier.TYPE, "ops", notifier));
            receiver.respond(400, Map.of());
            report(broken("bad"));
            pass(120);

            assertThat(receiver.requests()).hasSize(3);
            assertThat(notifierStatus().queued()).isZero();
            assertThat(notifierStatus().error())
                    .isEqualTo("discarded a message of broken/bad: the receiver responded with HTTP status 400");
            assertThat(swarm.events()).extracting(TestSwarm.Event::action).containsExactly("firing", "discard");

            receiver.respond(204, Map.of());
            report(broken("bad"), broken("web"));
            pass(75);
            assertThat(receiver.requests()).hasSize(4);
            assertThat(receiver.requests().get(3).header("Title")).contains("web");
        }
    }

    @Test
    void reportsFailingNotifierThroughOtherNotifiers() throws Exception {
        evaluation.addSource(new SwarmConditions(swarm.swarm()));
        addNotifier("dev", Optional.empty());
        reject(Duration.ZERO);
        report(broken("web"));
        pass(240);
        assertThat(channel.accepted("dev")).containsExactly("firing broken/web", "firing notifier-failing/ops");

        channel.respond("ops", Delivery.Sent::new);
        pass(360);
        assertThat(channel.accepted("dev")).endsWith("resolved notifier-failing/ops");
        assertThat(channel.accepted("ops")).containsExactly("firing broken/web");
    }

    @Test
    void reportsDisabledNotifierThroughOtherNotifiers() throws Exception {
        evaluation.addSource(new SwarmConditions(swarm.swarm()));
        addNotifier("dev", Optional.empty());
        channel.respond("ops", () -> new Delivery.Gone("gone"));
        report(broken("web"));
        pass(240);

        assertThat(channel.accepted("dev")).containsExactly("firing broken/web", "firing notifier-failing/ops");
    }

    @Test
    void retriesAfterClockIsSetBack() {
        reject(Duration.ZERO);
        report(broken("web"));
        pass(75);
        channel.respond("ops", Delivery.Sent::new);

        swarm.setClockBack(Duration.ofDays(1));
        swarm.changeLeader();
        pass(10);

        assertThat(channel.accepted("ops")).containsExactly("firing broken/web");
    }

    @Test
    void disablesNotifierWhoseReceiverIsGone() {
        channel.respond("ops", () -> new Delivery.Gone("gone"));
        report(broken("db"), broken("web"));
        pass(120);

        assertThat(channel.attempts()).hasSize(1);
        assertThat(notifierStatus()).isEqualTo(new NotifierStatus("ops", "fake", "", "Disabled", 0, "gone"));
    }

    @Test
    void keepsUrlOutOfChannelErrors() {
        channel.respond("ops", () -> new Delivery.Failed("cannot reach ops", Duration.ZERO));
        report(broken("web"));
        pass(75);
        assertThat(notifierStatus().error()).isEqualTo("cannot reach ***");

        channel.respond("ops", () -> {
            throw new IllegalStateException("ops");
        });
        pass(60);
        assertThat(notifierStatus().error()).isEqualTo("the channel failed with java.lang.IllegalStateException");
    }

    @Test
    void keepsMessagesWhileChannelIsAbsent() {
        channels.removeChannel(channel);
        report(broken("web"));
        pass(75);
        assertThat(notifierStatus().error()).isEqualTo("no running plug-in provides the type fake");

        channels.addChannel(channel);
        pass(60);
        assertThat(channel.accepted("ops")).containsExactly("firing broken/web");
    }

    @Test
    void sendsCurrentAlertsToReplacedNotifierOnce() throws Exception {
        reject(Duration.ZERO);
        report(broken("web"));
        pass(75);

        channel.respond("ops", Delivery.Sent::new);
        addNotifier("ops", Optional.empty());
        pass(60);

        assertThat(channel.accepted("ops")).containsExactly("firing broken/web");
        assertThat(OutboxEntry.queues(swarm.view())).isEmpty();
    }

    @Test
    void limitsNotifierToItsStackAndDownNodes() throws Exception {
        addNotifier("shop", Optional.of("shop"));
        report(
                condition("broken", "blog_web", Optional.of("blog"), "Broken"),
                condition("broken", "shop_web", Optional.of("shop"), "Broken"),
                condition("node-down", "host2", Optional.empty(), "Down"),
                broken("swarm"));
        pass(90);

        assertThat(channel.accepted("shop")).containsExactly("firing broken/shop_web", "firing node-down/host2");
        assertThat(channel.accepted("ops")).hasSize(4);
    }

    @Test
    void sendsSilencedAlertOnlyIfItOutlastsSilence() throws Exception {
        Silence silence = new Silence("broken/*", swarm.now().plusSeconds(200), "ann", "");
        swarm.swarm().update(tx -> tx.put(Silence.TYPE, silence.pattern(), silence));
        report(broken("db"), broken("web"));
        pass(90);
        report(broken("web"));
        pass(60);
        assertThat(states()).containsExactly("Silenced");
        assertThat(channel.attempts()).isEmpty();

        pass(70);
        assertThat(channel.accepted("ops")).containsExactly("firing broken/web");
        assertThat(swarm.view().resources(Silence.TYPE)).isEmpty();
    }

    @Test
    void keepsRestoreFromRecreatingDeliveredMessages() {
        report(broken("web"));
        pass(75);

        assertThat(swarm.view().resources(RestoreOptOut.TYPE)).hasSize(1);
    }

    @Test
    void keepsAlertsOfFailingSource() {
        report(broken("web"));
        pass(75);
        source.conditions = () -> {
            throw new IllegalStateException("test failure");
        };
        pass(900);

        assertThat(states()).containsExactly("Firing");
        assertThat(swarm.failures()).isEmpty();
    }

    @Test
    void keepsAlertsOfAbsentSourceForTenMinutes() {
        report(broken("web"));
        pass(75);
        evaluation.removeSource(source);
        pass(540);
        assertThat(states()).containsExactly("Firing");

        pass(120);
        assertThat(channel.accepted("ops")).containsExactly("firing broken/web", "resolved broken/web");
    }

    @Test
    void storesChangingSummaryAtMostOncePerMinute() {
        source.conditions = () -> List.of(condition("broken", "web", Optional.empty(), "At " + swarm.now()));
        pass(75);
        List<Alert> before = Alert.all(swarm.view());
        pass(30);
        assertThat(Alert.all(swarm.view())).isEqualTo(before);
        pass(40);
        assertThat(Alert.all(swarm.view())).isNotEqualTo(before);
    }

    @Test
    void sanitizesTextOfSources() {
        report(condition("broken", "a\nb", Optional.empty(), "PASSWORD=hunter2\n" + "x".repeat(1000)));
        pass(75);

        Condition sent = channel.attempts().get(0).notification().condition();
        assertThat(sent.subject()).isEqualTo("a b");
        assertThat(sent.summary()).startsWith("PASSWORD=*** x").hasSize(500);
    }

    /** Sets the heap so that the state uses this percentage of the capacity. */
    private void fillManagers(int percent) {
        long capacity = swarm.view().managers().usedBytes() * 100 / percent;
        swarm.setManagerHeap((48L << 20) + capacity / 3 * 4);
    }

    @ParameterizedTest
    @ValueSource(ints = {85, 200})
    void sendsAndResolvesCapacityAlert(int percent) {
        evaluation.addSource(new SwarmConditions(swarm.swarm()));
        fillManagers(60);
        pass(90);
        assertThat(states()).isEmpty();

        reject(Duration.ZERO);
        fillManagers(percent);
        pass(75);
        channel.respond("ops", Delivery.Sent::new);
        pass(30);
        assertThat(channel.accepted("ops")).containsExactly("firing capacity-nearly-full/swarm");

        fillManagers(10);
        pass(45);
        assertThat(channel.accepted("ops")).endsWith("resolved capacity-nearly-full/swarm");
        assertThat(swarm.failures()).isEmpty();
    }

    @Test
    @Tag("slow")
    void boundsAlertsAndQueuesWithoutLosingMessages() {
        reject(Duration.ZERO);
        report(IntStream.range(0, 350).mapToObj(i -> broken("web" + i)).toArray(Condition[]::new));
        pass(75);
        assertThat(states()).hasSize(AlertUpdater.MAX_ALERTS);
        assertThat(notifierStatus().queued()).isEqualTo(Outbox.MAX_QUEUED);

        channel.respond("ops", Delivery.Sent::new);
        pass(120);
        assertThat(channel.accepted("ops")).hasSize(AlertUpdater.MAX_ALERTS).doesNotHaveDuplicates();
    }

    @Test
    void announcesEachSuccessfulReleaseOnceAndOnlyOnRequest() throws InterruptedException {
        swarm.recordRelease("shop", ReleaseInfo.Result.SUCCEEDED);
        Notifier team = new Notifier(
                "t",
                "team",
                "fake",
                new SecretValue("team"),
                Optional.empty(),
                Optional.of("shop"),
                Optional.empty(),
                Optional.of(swarm.now()));
        swarm.swarm().update(tx -> tx.put(Notifier.TYPE, "team", team));
        pass(5);
        swarm.recordRelease("shop", ReleaseInfo.Result.FAILED);
        swarm.recordRelease("blog", ReleaseInfo.Result.SUCCEEDED);
        swarm.recordRelease("shop", ReleaseInfo.Result.SUCCEEDED);
        pass(10);
        swarm.changeLeader();
        pass(10);
        assertThat(channel.accepted("team")).containsExactly("firing release-succeeded/shop");
        assertThat(channel.accepted("ops")).isEmpty();
    }

    @Test
    void rehearsalSendsNeitherQueuedNorNewMessages() {
        reject(Duration.ZERO);
        report(broken("web"));
        pass(90);
        int attempts = channel.attempts().size();
        assertThat(OutboxEntry.queues(swarm.view())).isNotEmpty();

        swarm.setRestoreMode(RestoreMode.REHEARSAL);
        report(broken("web"), broken("db"));
        pass(600);

        assertThat(states()).containsExactly("Firing", "Firing");
        assertThat(channel.attempts()).hasSize(attempts);
        assertThat(OutboxEntry.queues(swarm.view())).isEmpty();
    }
}
