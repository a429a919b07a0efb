package org.skep.orchestrator.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.upgrade.Upgrade;
import org.skep.store.Consensus;
import org.skep.store.Consensus.Member;
import org.skep.store.Kind;
import org.skep.store.loop.StoreLoop;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

/** Upgrades three managers, with m1 as the leader, and some workers from 1.0.0 to 2.0.0. */
class UpgradeOrchestratorTest {

    private final ManualLoops loops = new ManualLoops();
    private final TestStore store = new TestStore(loops.clock());
    private final List<String> unreachable = new ArrayList<>();

    @BeforeEach
    void createSwarm() {
        store.write(tx -> {
            tx.create(Cluster.newBuilder().setId("cluster").build());
            for (int n = 1; n <= 3; n++) {
                tx.create(node("m" + n, NodeRole.NODE_ROLE_MANAGER));
            }
        });
        new StoreLoop(
                loops.open("upgrades"), store, EnumSet.of(Kind.CLUSTER), new UpgradeReconciler(store, this::status));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static Node node(String name, NodeRole role) {
        Node.Builder node = Node.newBuilder().setId(name).setRole(role);
        node.getStatusBuilder().setState(NodeStatus.State.READY);
        node.getDescriptionBuilder()
                .setHostname(name)
                .setSkepVersion("1.0.0")
                .getNextVersionBuilder()
                .setReady("2.0.0");
        return node.build();
    }

    private void workers(int count) {
        store.write(tx -> {
            for (int n = 1; n <= count; n++) {
                tx.create(node("w%02d".formatted(n), NodeRole.NODE_ROLE_WORKER));
            }
        });
    }

    private Consensus.Status status() {
        List<Member> members = List.of("m1", "m2", "m3").stream()
                .map(id -> new Member(id, true, !unreachable.contains(id), 7))
                .toList();
        return new Consensus.Status("m1", true, Optional.of("m1"), 1, 7, 7, members);
    }

    private Upgrade upgrade() {
        return store.view().cluster().orElseThrow().getUpgrade();
    }

    private void startUpgrade() {
        store.write(tx -> {
            Cluster.Builder cluster = tx.cluster().orElseThrow().toBuilder();
            cluster.getUpgradeBuilder().getToBuilder().setVersion("2.0.0");
            tx.update(cluster.build());
        });
        loops.advance(Duration.ofSeconds(5));
    }

    private void change(String id, Consumer<Node.Builder> change) {
        store.write(tx -> {
            Node.Builder node = tx.nodes().get(id).orElseThrow().toBuilder();
            change.accept(node);
            tx.update(node.build());
        });
    }

    private void restart(String id) {
        change(id, node -> node.getDescriptionBuilder().setSkepVersion("2.0.0").clearNextVersion());
    }

    @Test
    void restartsWorkersInGroupsThenManagersWithLeaderLast() {
        workers(20);
        change("w05", node -> node.getStatusBuilder().setState(NodeStatus.State.DOWN));
        startUpgrade();

        List<List<String>> steps = new ArrayList<>();
        while (!upgrade().hasFinishedAt() && steps.size() < 30) {
            steps.add(List.copyOf(upgrade().getRestartingList()));
            steps.getLast().forEach(this::restart);
            loops.advance(Duration.ofSeconds(5));
        }

        assertThat(steps).hasSize(13).startsWith(List.of("w01", "w02"), List.of("w03", "w04"), List.of("w06", "w07"));
        assertThat(steps.subList(10, 13)).containsExactly(List.of("m2"), List.of("m3"), List.of("m1"));
        assertThat(upgrade().getSteps()).isEqualTo(13);
    }

    @Test
    void waitsForAllNodesToBeReadyAndRestarted() {
        workers(2);
        change("m3", node -> node.getDescriptionBuilder().clearNextVersion());
        startUpgrade();
        assertThat(upgrade().getSteps()).isZero();
        assertThat(upgrade().getObstacle()).isEmpty();
        loops.advance(Duration.ofMinutes(1));
        assertThat(upgrade().getObstacle()).isEqualTo("m3 does not have 2.0.0 yet");

        change(
                "m3",
                node -> node.getDescriptionBuilder().getNextVersionBuilder().setReady("2.0.0"));
        loops.advance(Duration.ofSeconds(65));
        assertThat(upgrade().getRestartingList()).containsExactly("w01");
        assertThat(upgrade().getObstacle()).isEqualTo("w01 has not restarted with 2.0.0 yet");

        restart("w01");
        change(
                "w01",
                node -> node.getDescriptionBuilder().getNextVersionBuilder().setStarting(true));
        loops.advance(Duration.ofMinutes(1));
        assertThat(upgrade().getObstacle()).isEqualTo("w01 is not ready in 2.0.0 yet");

        change(
                "w01",
                node -> node.getDescriptionBuilder()
                        .setSkepVersion("1.0.0")
                        .getNextVersionBuilder()
                        .setProblem("it is back in 1.0.0"));
        loops.advance(Duration.ofSeconds(5));
        assertThat(upgrade().getObstacle()).isEqualTo("w01: it is back in 1.0.0");
        assertThat(upgrade().getSteps()).isEqualTo(1);
    }

    @Test
    void clearsBlockerBeforeNextStep() {
        workers(2);
        startUpgrade();
        loops.advance(Duration.ofSeconds(65));
        assertThat(upgrade().getObstacle()).isEqualTo("w01 has not restarted with 2.0.0 yet");

        restart("w01");
        loops.advance(Duration.ofSeconds(1));

        assertThat(upgrade().getObstacle()).isEmpty();
        assertThat(upgrade().getRestartingList()).containsExactly("w01");
    }

    @Test
    void blocksWhileServiceIsDegraded() {
        workers(2);
        service("poor", TaskState.PENDING);
        service("web", TaskState.RUNNING);
        startUpgrade();
        assertThat(upgrade().getLackingList()).containsExactly("poor");
        restart("w01");
        state("web.1", TaskState.FAILED);
        loops.advance(Duration.ofSeconds(65));

        assertThat(upgrade().getObstacle()).isEqualTo("service web runs 0 of 1 tasks");
        assertThat(upgrade().getRestartingList()).containsExactly("w01");
        state("web.1", TaskState.RUNNING);
        loops.advance(Duration.ofSeconds(5));
        assertThat(upgrade().getObstacle()).isEmpty();
        assertThat(upgrade().getRestartingList()).containsExactly("w02");
    }

    @Test
    void completedTasksDoNotBlockUpgrade() {
        workers(2);
        service("once", TaskState.RUNNING);
        store.write(tx -> {
            Task.Builder task = tx.tasks().get("once.1").orElseThrow().toBuilder();
            task.getSpecBuilder().getRestartBuilder().setCondition(RestartCondition.ON_FAILURE);
            tx.update(task.build());
        });
        startUpgrade();
        restart("w01");
        state("once.1", TaskState.FAILED);
        loops.advance(Duration.ofSeconds(5));
        assertThat(upgrade().getRestartingList()).containsExactly("w01");

        state("once.1", TaskState.COMPLETE);
        loops.advance(Duration.ofSeconds(5));
        assertThat(upgrade().getRestartingList()).containsExactly("w02");
    }

    private void service(String name, TaskState state) {
        Service.Builder service = Service.newBuilder().setId(name);
        service.getSpecBuilder().getAnnotationsBuilder().setName(name);
        service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
        store.write(tx -> {
            tx.create(service.build());
            tx.create(task(name, state));
        });
    }

    private void state(String id, TaskState state) {
        store.write(tx -> {
            Task.Builder task = tx.tasks().get(id).orElseThrow().toBuilder();
            task.getStatusBuilder().setState(state);
            tx.update(task.build());
        });
    }

    private static Task task(String service, TaskState state) {
        Task.Builder task = Task.newBuilder()
                .setId(service + ".1")
                .setServiceId(service)
                .setNodeId("w02")
                .setDesiredState(TaskState.RUNNING);
        task.getStatusBuilder().setState(state);
        return task.build();
    }

    @Test
    void restartsNoManagerWhileAnotherIsUnreachable() {
        unreachable.add("m3");
        startUpgrade();
        loops.advance(Duration.ofSeconds(65));
        assertThat(upgrade().getObstacle())
                .isEqualTo("m2 cannot restart because only 1 of 2 other managers can be reached");

        unreachable.clear();
        loops.advance(Duration.ofSeconds(5));
        assertThat(upgrade().getRestartingList()).containsExactly("m2");
        restart("m2");
        unreachable.add("m2");
        loops.advance(Duration.ofSeconds(65));
        assertThat(upgrade().getObstacle()).isEqualTo("m2 has not rejoined the quorum yet");
    }

    /** Sets the given nodes to version 2.0.0 and starts a rollback. */
    private void rollBack(List<String> newer, List<String> stopping) {
        newer.forEach(this::restart);
        newer.forEach(id -> change(
                id, node -> node.getDescriptionBuilder().getNextVersionBuilder().setReady("1.0.0")));
        store.write(tx -> {
            Cluster.Builder cluster = tx.cluster().orElseThrow().toBuilder();
            cluster.getUpgradeBuilder()
                    .clear()
                    .setStartedAt(Times.timestamp(loops.clock().instant()))
                    .addAllStopping(stopping)
                    .setRollback(true)
                    .getToBuilder()
                    .setVersion("1.0.0");
            tx.update(cluster.build());
        });
    }

    @Test
    void rollsBackBrokenManagerFirst() {
        unreachable.add("m3");
        rollBack(List.of("m2", "m3"), List.of("m3"));
        loops.advance(Duration.ofSeconds(17));
        assertThat(upgrade().getRestartingList()).containsExactly("m3");
    }

    @Test
    void rollbackWaitsForNodesThatMayBeStopping() {
        startUpgrade();
        assertThat(upgrade().getRestartingList()).containsExactly("m2");
        loops.advance(Duration.ofSeconds(2));
        rollBack(List.of("m3"), List.of("m2"));
        loops.advance(Duration.ofSeconds(10));
        assertThat(upgrade().getSteps()).isZero();
        unreachable.add("m2");
        loops.advance(Duration.ofSeconds(65));
        assertThat(upgrade().getObstacle()).isEqualTo("m2 has not rejoined the quorum yet");

        unreachable.clear();
        loops.advance(Duration.ofSeconds(17));
        assertThat(upgrade().getRestartingList()).containsExactly("m3");
        assertThat(upgrade().getStoppingList()).isEmpty();
    }
}
