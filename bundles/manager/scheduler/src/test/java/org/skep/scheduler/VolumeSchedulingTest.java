package org.skep.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStatus;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeLock;
import org.skep.protocol.volume.VolumeMove;
import org.skep.rules.volume.VolumeSummary;
import org.skep.scheduler.volume.DrainMoves;
import org.skep.store.Kind;

/** Tests that tasks go to their data, and that a drain queues moves. Node b has the fewest tasks throughout. */
class VolumeSchedulingTest extends SchedulerFixture {
    @BeforeEach
    void nodes() {
        for (String id : List.of("a", "b")) {
            node(
                    id,
                    node -> node.setDescription(NodeDescription.newBuilder()
                            .setHostname("host-" + id)
                            .setFeatureLevel(FeatureLevel.KNOWN)));
        }
        tasks("other", 5, constrained("node.id==a"));
    }

    private void service(int replicas, String source) {
        service("db", replicas, source);
    }

    private void service(String name, int replicas, String source) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name))
                .setReplicated(ReplicatedService.newBuilder().setReplicas(replicas))
                .setTask(mounting(source).apply(Task.newBuilder()).getSpec());
        store.write(
                tx -> tx.create(Service.newBuilder().setId(name).setSpec(spec).build()));
    }

    /** Runs a task on node a, and leaves that task running. */
    private String runOnA(RelocatePolicy policy, int replicas) {
        service(replicas, "data");
        store.write(tx -> tx.create(Volume.newBuilder()
                .setId("v")
                .setSearched(true)
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("data"))
                        .setRelocate(policy))
                .build()));
        availability("b", NodeSpec.Availability.PAUSE);
        String task = task("db", mounting("data"));
        report(task, TaskState.RUNNING);
        availability("b", NodeSpec.Availability.ACTIVE);
        return task;
    }

    /** Removes the task from the history, and returns a new task. */
    private String replace(String task) {
        store.write(tx -> tx.delete(Kind.TASK, task));
        return task("db", mounting("data"));
    }

    private void availability(String id, NodeSpec.Availability availability) {
        change(id, node -> node.setSpec(node.getSpec().toBuilder().setAvailability(availability)));
    }

    private void drainWithForce(String id) {
        change(
                id,
                node -> node.setSpec(node.getSpec().toBuilder()
                        .setAvailability(NodeSpec.Availability.DRAIN)
                        .setForceDrain(true)));
    }

    private void failMove(boolean stoppedTasks) {
        changeVolume(
                "data",
                volume -> volume.setMove(volume.getMove().toBuilder()
                        .setPhase(VolumeMove.Phase.FAILED)
                        .setError("no rsync")
                        .setStoppedTasks(stoppedTasks)
                        .setFinishedAt(Times.timestamp(loops.now()))));
    }

    private void state(String id, NodeStatus.State state) {
        change(id, node -> node.setStatus(NodeStatus.newBuilder().setState(state)));
    }

    private Volume volume(String name) {
        return store.view().volumes().named(name).orElseThrow();
    }

    private void changeVolume(String name, UnaryOperator<Volume.Builder> change) {
        Volume changed = change.apply(volume(name).toBuilder()).build();
        store.write(tx -> tx.update(changed));
        loops.settle();
    }

    /** Runs a task on node a, with a volume of the plug-in driver dir, which both nodes have. */
    private String runOnPluginVolume(boolean declared) {
        for (String id : List.of("a", "b")) {
            change(
                    id,
                    node -> node.setDescription(node.getDescription().toBuilder()
                            .mergeFrom(plugin("Volume", "dir"))
                            .addAllLocalDataDrivers(declared ? List.of("dir") : List.of())));
        }
        service(1, "data");
        store.write(tx -> tx.create(Volume.newBuilder()
                .setId("v")
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("data"))
                        .setDriver(Driver.newBuilder().setName("dir")))
                .build()));
        availability("b", NodeSpec.Availability.PAUSE);
        String task = task("db", mounting("data"));
        report(task, TaskState.RUNNING);
        availability("b", NodeSpec.Availability.ACTIVE);
        return task;
    }

    @Test
    void waitsForTheLocalDataOfAPluginDriver() {
        String old = runOnPluginVolume(true);
        availability("a", NodeSpec.Availability.DRAIN);
        assertThat(volume("data").hasMove()).isFalse();

        String task = replace(old);

        assertThat(status(task).getErr())
                .isEqualTo(
                        "the data of volume data is on node host-a, which is drained; to use the node, run"
                                + " \"node update --availability active host-a\"; to start without the data, run \"volume update data --start-empty\"");
        state("a", NodeStatus.State.DOWN);
        assertThat(status(task).getErr()).contains("host-a, which is down");
        state("a", NodeStatus.State.READY);
        availability("a", NodeSpec.Availability.ACTIVE);
        assertThat(find(task).getNodeId()).isEqualTo("a");
    }

    @Test
    void recordsNoDataOfAPluginDriverUntilTheDriverDeclaresLocalData() {
        runOnPluginVolume(false);
        assertThat(volume("data").getLocationsList()).isEmpty();

        change(
                "a",
                node -> node.setDescription(node.getDescription().toBuilder().addLocalDataDrivers("dir")));

        assertThat(volume("data").getLocationsList())
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("a");
    }

    @Test
    void createsTheTemplatedVolumeOfAPluginDriverWithLocalData() {
        change(
                "b",
                node -> node.setDescription(node.getDescription().toBuilder()
                        .mergeFrom(plugin("Volume", "dir"))
                        .addLocalDataDrivers("dir")));
        service(2, "data-{{.Task.Slot}}");

        report(
                task("db", both(mounting("data-{{.Task.Slot}}"), task -> {
                    task.getSpecBuilder()
                            .getContainerBuilder()
                            .getMountsBuilder(0)
                            .getVolumeOptionsBuilder()
                            .getDriverConfigBuilder()
                            .setName("dir");
                    return task;
                })),
                TaskState.RUNNING);

        assertThat(volume("data-1").getSpec().getDriver().getName()).isEqualTo("dir");
        assertThat(volume("data-1").getLocationsList())
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void goesToItsDataWithoutTaskHistory(int replicas) {
        assertThat(find(replace(runOnA(RelocatePolicy.COPY, replicas))).getNodeId())
                .isEqualTo("a");
    }

    @ParameterizedTest
    @EnumSource(
            value = RelocatePolicy.class,
            names = {"COPY", "WAIT"})
    void waitsForLostNode(RelocatePolicy policy) {
        String old = runOnA(policy, 1);
        state("a", NodeStatus.State.DOWN);

        String task = replace(old);

        assertThat(status(task).getErr())
                .isEqualTo("the data of volume data is on node host-a, which is down;"
                        + " the task starts when the host returns; if the host has joined as a new node, use \"volume update data --use-node NODE\";"
                        + " to start without the data, run \"volume update data --start-empty\"");
        state("a", NodeStatus.State.READY);
        assertThat(find(task).getNodeId()).isEqualTo("a");
        assertThat(find(task).getVolumeWarning()).isEmpty();
    }

    @Test
    void failsOverWithWarning() {
        String old = runOnA(RelocatePolicy.EMPTY, 1);
        state("a", NodeStatus.State.DOWN);

        String task = replace(old);
        report(task, TaskState.RUNNING);

        assertThat(find(task).getVolumeWarning())
                .isEqualTo("started without the data of volume data, which is on node host-a");
        assertThat(new VolumeSummary(volume("data")).nodes()).containsExactly("host-b");
        assertThat(new VolumeSummary(volume("data")).status()).isEqualTo("outdated data on host-a");
    }

    @ParameterizedTest
    @CsvSource({"COPY, 1, true", "EMPTY, 1, false", "COPY, 3, false"})
    void requiresNodeToStillHaveTheData(RelocatePolicy policy, int replicas, boolean required) {
        String first = runOnA(policy, replicas);
        assertThat(find(first).getRequiredVolumesList()).isEmpty();

        assertThat(find(replace(first)).getRequiredVolumesList()).isEqualTo(required ? List.of("data") : List.of());
    }

    @Test
    void replicasThatShareAVolumeFailOver() {
        String old = runOnA(RelocatePolicy.COPY, 3);
        state("a", NodeStatus.State.DOWN);

        report(replace(old), TaskState.RUNNING);

        assertThat(new VolumeSummary(volume("data")).nodes()).containsExactly("host-a", "host-b");
    }

    @Test
    void replicasThatShareAVolumeWaitForAnUnhealthyNode() {
        String old = runOnA(RelocatePolicy.COPY, 3);
        change(
                "a",
                node -> node.setDescription(node.getDescription().toBuilder().setProblem("the disk is full")));

        report(old, TaskState.FAILED);
        String replacement = task("db", mounting("data"));
        assertThat(status(replacement).getErr()).contains("on node host-a, which cannot start tasks: the disk is full");

        change(
                "a",
                node -> node.setDescription(node.getDescription().toBuilder().clearProblem()));
        report(replacement, TaskState.RUNNING);
        assertThat(new VolumeSummary(volume("data")).nodes()).containsExactly("host-a");
    }

    @Test
    void waitsForChoiceBetweenSeparateData() {
        String old = runOnA(RelocatePolicy.COPY, 1);
        // A search has found both copies, and no record names the service.
        changeVolume(
                "data",
                volume -> volume.setLocations(
                                0, volume.getLocations(0).toBuilder().clearServices())
                        .addLocations(VolumeLocation.newBuilder().setNodeId("b").setHostname("host-b")));

        String task = replace(old);

        assertThat(status(task).getErr()).contains("separate data on nodes host-a, host-b", "--use-node");
        changeVolume("data", volume -> volume.removeLocations(0));
        assertThat(find(task).getNodeId()).isEqualTo("b");
    }

    @Test
    void createsTemplatedVolumesAndWaitsForTheSearch() {
        service(2, "slot-{{.Task.Slot}}");
        String task = task("db", both(mounting("slot-{{.Task.Slot}}"), builder -> builder.setSlot(2)));
        assertThat(status(task).getState()).isEqualTo(TaskState.PENDING);

        changeVolume(
                "slot-2",
                volume -> volume.setSearched(true)
                        .addLocations(VolumeLocation.newBuilder().setNodeId("a")));

        assertThat(find(task).getNodeId()).isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "{{print \"data\"}}"})
    void keepsTheDataOfEachServiceThatMountsTheName(String source) {
        runOnA(RelocatePolicy.COPY, 1);
        store.write(tx -> tx.delete(Kind.SERVICE, "db"));
        service("db", 1, source);
        service("second", 1, source);

        report(task("second", both(mounting(source), task -> task.setNodeId("b"))), TaskState.RUNNING);

        assertThat(VolumeLocations.current(volume("data")))
                .extracting(VolumeLocation::getNodeId)
                .containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void waitsWhileATemplatedNameDiffersFromAVolumeOnlyInCase() {
        runOnA(RelocatePolicy.COPY, 1);
        String source = "{{print \"DATA\"}}";
        service("second", 1, source);

        String task = task("second", mounting(source));

        assertThat(status(task).getErr())
                .startsWith("the volume name DATA differs from volume data only in case")
                .contains("remove volume data, which deletes its data");
        assertThat(find(task).getNodeId()).isEmpty();
    }

    @Test
    void replacesATaskThatAlreadyUsedANameInAnotherCase() {
        runOnA(RelocatePolicy.COPY, 1);
        String source = "{{print \"DATA\"}}";
        service("second", 1, source);
        report(task("second", both(mounting(source), task -> task.setNodeId("b"))), TaskState.RUNNING);

        assertThat(find(task("second", mounting(source))).getNodeId()).isEqualTo("b");
        assertThat(VolumeLocations.current(volume("data")))
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("a");
    }

    @Test
    void checksTheCaseOfANameForEachNodeOfAGlobalService() {
        runOnA(RelocatePolicy.COPY, 1);
        String source = "{{if eq .Node.ID \"a\"}}DATA{{else}}other{{end}}";
        report(task("agent", both(mounting(source), task -> task.setSlot(0).setNodeId("b"))), TaskState.RUNNING);

        String task =
                task("agent", both(mounting(source), next -> next.setSlot(0).setNodeId("a")));

        assertThat(status(task).getErr()).startsWith("the volume name DATA differs from volume data only in case");
    }

    @Test
    void waitsWhileAnOperationStopsTasks() {
        String old = runOnA(RelocatePolicy.COPY, 1);
        changeVolume(
                "data",
                volume -> volume.setLock(
                        VolumeLock.newBuilder().setOperation("backup").setStopsTasks(true)));

        String task = replace(old);

        assertThat(status(task).getErr()).isEqualTo("waiting for the backup of volume data");
        changeVolume("data", Volume.Builder::clearLock);
        assertThat(find(task).getNodeId()).isEqualTo("a");
    }

    @Test
    void drainQueuesAMoveAndRetriesIt() {
        String old = runOnA(RelocatePolicy.COPY, 1);
        availability("b", NodeSpec.Availability.PAUSE);
        drainWithForce("a");
        assertThat(status(replace(old)).getErr())
                .contains("which is drained", "no other node can take the task", "volume move data");

        availability("b", NodeSpec.Availability.ACTIVE);
        assertThat(volume("data").getMove().getToNodeId()).isEqualTo("b");
        failMove(false);
        assertThat(VolumeLocations.isMoving(volume("data"))).isFalse();
        loops.advance(DrainMoves.RETRY_DELAY.multipliedBy(2));
        assertThat(VolumeLocations.isMoving(volume("data"))).isTrue();
    }

    @Test
    void oldCopyDoesNotBlockADrain() {
        runOnA(RelocatePolicy.COPY, 1);
        changeVolume(
                "data",
                volume -> volume.addLocations(VolumeLocation.newBuilder()
                        .setNodeId("b")
                        .setState(VolumeLocation.State.MOVED)
                        .setData(VolumeData.newBuilder().setExternal(true))));

        availability("a", NodeSpec.Availability.DRAIN);

        assertThat(volume("data").getMove().getToNodeId()).isEqualTo("b");
    }

    @Test
    void drainMovesNoDataFromDockerd() {
        String old = runOnA(RelocatePolicy.COPY, 1);
        NodeDescription skepd = store.view().nodes().get("a").orElseThrow().getDescription();
        change("a", node -> {
            node.getDescriptionBuilder()
                    .clearNetworking()
                    .getEngineBuilder()
                    .clearPlugins()
                    .setEngineVersion("28.0.0");
            return node;
        });

        drainWithForce("a");
        assertThat(status(replace(old)).getErr()).contains("runs dockerd");

        change("a", node -> node.setDescription(skepd));
        loops.advance(DrainMoves.RETRY_DELAY);
        assertThat(volume("data").getMove().getToNodeId()).isEqualTo("b");
    }

    @Test
    void drainLeavesVolumeWithPolicyWait() {
        String old = runOnA(RelocatePolicy.WAIT, 1);
        availability("a", NodeSpec.Availability.DRAIN);

        assertThat(status(replace(old)).getErr()).contains("which is drained");
        assertThat(volume("data").hasMove()).isFalse();
    }

    @Test
    void taskStartsOnDrainedNodeAfterItsMoveFailed() {
        String old = runOnA(RelocatePolicy.COPY, 1);
        availability("a", NodeSpec.Availability.DRAIN);
        failMove(true);

        assertThat(find(replace(old)).getNodeId()).isEqualTo("a");
        loops.advance(DrainMoves.RETRY_DELAY_AFTER_STOP.minus(DrainMoves.RETRY_DELAY));
        assertThat(VolumeLocations.isMoving(volume("data")))
                .as("the task is not stopped again so soon")
                .isFalse();
        loops.advance(DrainMoves.RETRY_DELAY.multipliedBy(2));
        assertThat(VolumeLocations.isMoving(volume("data"))).isTrue();
    }

    @Test
    void drainUsesTheConstraintsOfTheService() {
        String old = runOnA(RelocatePolicy.COPY, 1);
        Task.Builder pinned = find(old).toBuilder();
        pinned.getSpecBuilder().getPlacementBuilder().addConstraints("node.id==a");
        store.write(tx -> tx.update(pinned.build()));

        availability("a", NodeSpec.Availability.DRAIN);

        assertThat(volume("data").getMove().getToNodeId()).isEqualTo("b");
    }

    @Test
    void adviceForLostDataNamesTheBackupFirst() {
        String old = runOnA(RelocatePolicy.COPY, 1);
        changeVolume(
                "data",
                volume -> volume.setBackup(VolumeBackupStatus.newBuilder()
                        .setLastBackup(VolumeBackupRun.newBuilder()
                                .setFinishedAt(Times.timestamp(Instant.parse("2025-12-31T03:00:00Z"))))));
        state("a", NodeStatus.State.DOWN);

        assertThat(status(replace(old)).getErr())
                .containsSubsequence(
                        "newest backup (from 2025-12-31T03:00:00Z), run \"volume restore data --to NODE\"",
                        "--start-empty");
    }

    @Test
    void restoredReplicasStartOnlyOnTheirData() {
        runOnA(RelocatePolicy.COPY, 3);
        changeVolume("data", volume -> volume.addRestoredFor("db"));
        UnaryOperator<Task.Builder> replica = task -> mounting("data")
                .apply(task)
                .setServiceAnnotations(Annotations.newBuilder().setName("db"));
        assertThat(find(task("db", task -> replica.apply(task).setSlot(2))).getNodeId())
                .isEqualTo("a");

        availability("a", NodeSpec.Availability.PAUSE);
        String third = task("db", task -> replica.apply(task).setSlot(3));
        assertThat(status(third).getErr()).contains("is on node host-a, which is paused");

        changeVolume("data", Volume.Builder::clearRestoredFor);
        assertThat(find(third).getNodeId()).isEqualTo("b");
    }
}
