package org.skep.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.server.ManagerFixture.spec;
import static org.skep.control.testing.Users.ANN;

import com.google.protobuf.ByteString;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.Events.Event;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.content.write.ContentOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.testing.FakeConsensus;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.RecordedEvent;
import org.skep.protocol.control.RelabelRequest;
import org.skep.protocol.control.UpdateContentRequest;
import org.skep.store.Consensus.Member;
import org.skep.store.Kind;

class EventRecorderTest {

    /** A start time that includes all events of the test. */
    private static final Optional<Instant> ALL = Optional.of(Instant.EPOCH);

    private final ManagerFixture manager = ManagerFixture.leading();
    private final EventRecorder events = new EventRecorder(manager.access);
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry());

    @BeforeEach
    void record() {
        events.bindStore(manager.store);
        events.logOf(manager.store).markLoaded();
        manager.store.write(tx -> {
            tx.create(Cluster.newBuilder().setId("c").build());
            tx.create(ManagerFixture.task("before", "s", "old", 1, TaskState.RUNNING)
                    .build());
        });
    }

    private List<Event> recordedEvents() throws InterruptedException {
        List<Event> recordedEvents = new ArrayList<>();
        events.follow(ALL, Optional.of(Instant.now().plusMillis(1)), recordedEvents::add);
        return recordedEvents;
    }

    private void change(String node, UnaryOperator<Node.Builder> change) {
        manager.store.write(tx -> tx.update(
                change.apply(tx.nodes().get(node).orElseThrow().toBuilder()).build()));
    }

    @Test
    void unsubscribesFromReplacedConsensus() {
        FakeConsensus old = new FakeConsensus("self");
        FakeConsensus next = new FakeConsensus("self");
        events.bindConsensus(old);
        events.bindConsensus(next);
        events.unbindConsensus(old);
        assertThat(old.subscriberCount()).isZero();
        assertThat(next.subscriberCount()).isEqualTo(1);
        events.unbindConsensus(next);
        assertThat(next.subscriberCount()).isZero();
    }

    @Test
    void initialStateProducesNoEvents() throws Exception {
        assertThat(recordedEvents()).isEmpty();
    }

    @Test
    void replayOnAStartingManagerWaitsForTheSavedEvents() throws Exception {
        services.create(spec("web"), ANN);
        EventRecorder starting = new EventRecorder(manager.access);
        FutureTask<List<Event>> replay = new FutureTask<>(() -> {
            List<Event> replayed = new ArrayList<>();
            starting.follow(ALL, Optional.of(Instant.now().plusMillis(1)), replayed::add);
            return replayed;
        });
        Thread reader = new Thread(replay);
        reader.start();
        eventually("the reader waits", () -> reader.getState() == Thread.State.TIMED_WAITING);

        EventLog log = starting.logOf(manager.store);
        log.restore(events.storeEvents());
        log.markLoaded();

        assertThat(replay.get()).extracting(Event::action).containsExactly("create");
    }

    @Test
    void reportsServiceChanges() throws Exception {
        Service web = services.create(spec("web"), ANN);
        ServiceSpec.Builder more = web.getSpec().toBuilder();
        more.getReplicatedBuilder().setReplicas(3);
        more.getTaskBuilder().getContainerBuilder().setImage("nginx:2");
        services.update(web.getId(), web.getMeta().getVersion().getIndex(), more.build(), ANN);
        services.remove("web");

        assertThat(recordedEvents())
                .extracting(Event::type, Event::action, Event::id)
                .allSatisfy(event -> assertThat(event.toList()).contains("service", web.getId()));
        assertThat(recordedEvents()).extracting(Event::action).containsExactly("create", "update", "remove");
        assertThat(recordedEvents().get(0).attributes()).isEqualTo(Map.of("name", "web"));
        assertThat(recordedEvents().get(1).attributes())
                .isEqualTo(Map.of(
                        "name", "web",
                        "replicas.old", "1",
                        "replicas.new", "3",
                        "image.old", "nginx:1.27",
                        "image.new", "nginx:2"));
        assertThat(recordedEvents().get(2).attributes()).isEqualTo(Map.of("name", "web"));
    }

    @Test
    void sharesOnlyEventsOfTheStoreWithOtherManagers() throws Exception {
        Service web = services.create(spec("web"), ANN);
        events.publish(now -> new Event(now, "task", "exec_start", "t1", Map.of("command", "login hunter2")));

        assertThat(events.storeEvents()).extracting(RecordedEvent::getId).containsExactly(web.getId());

        EventRecorder newManager = new EventRecorder(manager.access);
        EventLog log = newManager.logOf(manager.store);
        newManager.bindStore(manager.store);
        assertThat(newManager.logOf(manager.store)).isSameAs(log);
        assertThat(log.restore(events.storeEvents())).isTrue();
        assertThat(log.history()).isEqualTo(events.storeEvents());
    }

    @Test
    void reportsSecretVersionsAsUpdates() throws Exception {
        ContentOperations<Secret, SecretSpec> secrets = ContentOperations.secrets(manager.access);
        Secret key = secrets.create(SecretSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName("key"))
                .setData(ByteString.copyFromUtf8("hush"))
                .build());
        for (int number = 1; number <= 6; number++) {
            secrets.update(UpdateContentRequest.newBuilder()
                    .setId("key")
                    .setAfter(number)
                    .setData(ByteString.copyFromUtf8("hush " + number))
                    .build());
        }
        secrets.relabel(RelabelRequest.newBuilder()
                .setId("key")
                .setVersion(manager.store
                        .view()
                        .secrets()
                        .get(key.getId())
                        .orElseThrow()
                        .getMeta()
                        .getVersion())
                .putLabels("team", "blue")
                .build());
        secrets.remove("key");

        assertThat(recordedEvents()).extracting(Event::id).hasSize(9).containsOnly(key.getId());
        assertThat(recordedEvents())
                .extracting(Event::action)
                .startsWith("create", "update")
                .endsWith("update", "remove");
        assertThat(recordedEvents().get(1).attributes()).isEqualTo(Map.of("name", "key", "version", "2"));
        assertThat(recordedEvents().toString()).doesNotContain("hush");
    }

    @Test
    void reportsNodeChangesButNotHeartbeats() throws Exception {
        manager.givenNode("n1", "alpha");
        change("n1", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN)));
        change("n1", node -> node.setStatus(node.getStatus().toBuilder().setMessage("heartbeat")));
        change("n1", node -> node.setSpec(node.getSpec().toBuilder().setAvailability(NodeSpec.Availability.DRAIN)));
        change("n1", node -> {
            node.getSpecBuilder().setDesiredRole(NodeRole.NODE_ROLE_WORKER);
            return node.setRole(NodeRole.NODE_ROLE_WORKER);
        });
        change("n1", node -> {
            node.getSpecBuilder().getAnnotationsBuilder().putLabels("zone", "east");
            return node;
        });

        assertThat(recordedEvents())
                .extracting(Event::attributes)
                .containsExactly(
                        Map.of("name", "alpha"),
                        Map.of("name", "alpha", "state.old", "ready", "state.new", "down"),
                        Map.of("name", "alpha", "availability.old", "active", "availability.new", "drain"),
                        Map.of(
                                "name", "alpha",
                                "role.old", "manager",
                                "role.new", "worker",
                                "desiredrole.old", "manager",
                                "desiredrole.new", "worker"),
                        Map.of("name", "alpha"));
    }

    @Test
    void reportsTaskStates() throws Exception {
        manager.givenTask(ManagerFixture.task("t1", "s", "web", 1, TaskState.NEW));
        manager.store.write(tx -> {
            var task = tx.tasks().get("t1").orElseThrow().toBuilder().setNodeId("n1");
            task.getStatusBuilder().setState(TaskState.ASSIGNED);
            tx.update(task.build());
        });
        manager.store.write(tx -> tx.update(tx.tasks().get("t1").orElseThrow().toBuilder()
                .setDesiredState(TaskState.SHUTDOWN)
                .build()));
        manager.store.write(tx -> tx.delete(Kind.TASK, "t1"));

        assertThat(recordedEvents()).extracting(Event::action).containsExactly("create", "update", "remove");
        assertThat(recordedEvents().get(1).attributes())
                .isEqualTo(Map.of(
                        "name", "web.1.t1",
                        "service", "web",
                        "node", "n1",
                        "state.old", "new",
                        "state.new", "assigned"));
    }

    @Test
    void reportsLeadershipAndReachability() throws Exception {
        manager.givenNode("n1", "alpha");
        manager.givenNode("n2", "beta");
        FakeConsensus consensus = new FakeConsensus("n1").with("n2", true, true);
        events.bindConsensus(consensus);

        consensus.withLeader(Optional.of("n2"));
        consensus.members(new Member("n1", true, true, 1), new Member("n2", true, false, 1));
        consensus.members(new Member("n1", true, true, 1), new Member("n2", true, false, 7));
        events.unbindConsensus(consensus);
        consensus.withLeader(Optional.of("n1"));

        assertThat(recordedEvents().stream().skip(2))
                .extracting(Event::attributes)
                .containsExactly(
                        Map.of("name", "alpha", "leader.old", "true", "leader.new", "false"),
                        Map.of("name", "beta", "leader.old", "false", "leader.new", "true"));
    }

    @Test
    void reachabilityOfAnotherManagerIsAnEvent() throws Exception {
        manager.givenNode("n2", "beta");
        FakeConsensus consensus = new FakeConsensus("n1").with("n2", true, true);
        events.bindConsensus(consensus);

        consensus.members(new Member("n1", true, true, 1), new Member("n2", true, false, 1));

        assertThat(recordedEvents().get(1).attributes())
                .isEqualTo(Map.of("name", "beta", "reachability.old", "reachable", "reachability.new", "unreachable"));
    }

    @Test
    void subscriberReceivesOnlyNewEvents() throws Exception {
        services.create(spec("old"), ANN);
        LinkedBlockingQueue<Event> heard = new LinkedBlockingQueue<>();
        Thread follower = new Thread(() -> {
            try {
                events.follow(Optional.empty(), Optional.empty(), heard::add);
            } catch (InterruptedException e) {
                heard.clear();
            }
        });
        follower.start();
        while (follower.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        services.create(spec("new"), ANN);

        assertThat(heard.poll(60, TimeUnit.SECONDS).attributes()).containsEntry("name", "new");
        follower.interrupt();
        follower.join(60_000);
        assertThat(heard).isEmpty();
    }

    @Test
    void filtersBySinceAndUntil() throws Exception {
        Instant start = Instant.parse("2030-01-01T00:00:00Z");
        EventLog log = new EventLog(Clock.fixed(start.plusSeconds(10), ZoneOffset.UTC));
        for (int second = 0; second < 5; second++) {
            log.add(new Event(start.plusSeconds(second), "node", "update", "n" + second, Map.of()));
        }
        List<String> recordedEvents = new ArrayList<>();

        log.follow(
                Optional.of(start.plusSeconds(1)),
                Optional.of(start.plusSeconds(3)),
                true,
                event -> recordedEvents.add(event.id()));

        assertThat(recordedEvents).containsExactly("n1", "n2", "n3");
    }

    @Test
    void taskEventsDoNotDisplaceOtherEvents() throws Exception {
        Instant now = Instant.parse("2030-01-01T00:00:00Z");
        EventLog log = new EventLog(Clock.fixed(now, ZoneOffset.UTC));
        log.add(new Event(now, "node", "update", "n", Map.of()));
        for (int i = 0; i < 3000; i++) {
            log.add(new Event(now, "task", "update", "t" + i, Map.of()));
        }
        List<String> recordedEvents = new ArrayList<>();

        log.follow(ALL, Optional.of(now), true, event -> recordedEvents.add(event.id()));

        assertThat(recordedEvents).hasSize(1001).startsWith("n", "t2000").endsWith("t2999");
    }

    /** Returns the IDs that a subscriber receives if a burst of events arrives while it handles its first event. */
    private static List<String> followDuringBurst(String type, int count, boolean includeTasks)
            throws InterruptedException {
        Instant now = Instant.parse("2030-01-01T00:00:00Z");
        EventLog log = new EventLog(Clock.fixed(now, ZoneOffset.UTC));
        log.add(new Event(now, "node", "update", "first", Map.of()));
        List<String> received = new ArrayList<>();
        log.follow(ALL, Optional.of(now), includeTasks, event -> {
            received.add(event.id());
            if (event.id().equals("first")) {
                for (int i = 0; i < count; i++) {
                    log.add(new Event(now, type, "update", "burst" + i, Map.of()));
                }
                log.add(new Event(now, "node", "update", "last", Map.of()));
            }
        });
        return received;
    }

    @Test
    void slowSubscriberFailsInsteadOfMissingEvents() throws Exception {
        assertThat(followDuringBurst("task", 1000, true)).hasSize(1002);
        assertThatThrownBy(() -> followDuringBurst("task", 1001, true)).hasMessageContaining("1000 events behind");
        assertThatThrownBy(() -> followDuringBurst("service", 1000, false)).hasMessageContaining("1000 events behind");
    }

    @Test
    void taskEventsDoNotEndStreamThatLeavesThemOut() throws Exception {
        assertThat(followDuringBurst("task", 3000, false)).containsExactly("first", "last");
    }

    @Test
    void streamFailsAfterDemotion() throws Exception {
        CompletableFuture<Void> following = CompletableFuture.runAsync(() -> assertRefused(
                "NOT_A_MANAGER",
                "no longer a manager",
                () -> events.follow(Optional.empty(), Optional.empty(), event -> {})));
        services.create(spec("web"), ANN);

        events.unbindStore(manager.store);

        assertThat(following
                        .handle((done, failure) -> true)
                        .get(Duration.ofSeconds(10).toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertRefused("NOT_A_MANAGER", "not a swarm manager", () -> events.follow(Optional.empty(), ALL, event -> {}));
    }
}
