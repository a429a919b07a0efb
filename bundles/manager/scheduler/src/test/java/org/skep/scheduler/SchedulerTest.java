package org.skep.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.Version;
import org.skep.protocol.session.Inbox;
import org.skep.store.Kind;

class SchedulerTest extends SchedulerFixture {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tasksAreSpreadByServiceThenByLoad(boolean versioned) {
        node("n1");
        node("n2");
        node("n3");
        tasks("a", 2, task -> versioned ? task : task.clearSpecVersion());
        tasks("b", 4, task -> versioned ? task : task.clearSpecVersion());

        assertThat(on("n1", "a") + on("n2", "a") + on("n3", "a")).isEqualTo(2);
        assertThat(on("n3", "a")).isZero();
        assertThat(on("n1", "b")).isBetween(1L, 2L);
        assertThat(on("n2", "b")).isBetween(1L, 2L);
        assertThat(on("n3", "b")).isEqualTo(2);
    }

    @Test
    void usesOtherNodesWhenOneIsFull() {
        node("n1", resources(2, 0));
        node("n2", resources(8, 0));
        tasks("web", 1, both(reserving(1, 0), task -> task.setNodeId("n1")));
        tasks("web", 3, both(reserving(1, 0), task -> task.setNodeId("n2")));
        tasks("web", 4, reserving(1, 0));

        assertThat(counts("web", "n1", "n2")).containsExactly(2L, 6L);
    }

    @Test
    void deletedPendingTaskUsesNoCapacity() {
        String gone = task("web", reserving(1, 0));
        String waiting = task("web", reserving(1, 0));
        store.write(tx -> tx.delete(Kind.TASK, gone));
        loops.settle();
        node("n1", resources(1, 0));

        assertThat(status(waiting).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void setsAssignedStatus() {
        node("n1");
        String id = task("web", task -> task);

        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
        assertThat(status(id).getMessage()).isEqualTo("scheduler assigned task to node");
        assertThat(status(id).getErr()).isEmpty();
    }

    @Test
    void reportsNoSuitableNodeInEmptySwarm() {
        assertThat(status(task("web", task -> task)).getErr()).isEqualTo("no suitable node");
    }

    @Test
    void writesPendingReasonOnce() {
        node("n1");
        task("web", constrained("node.labels.zone==east"));
        long entries = store.entries();
        task("other", task -> task);
        change("n1", node -> node.setVXLANUDPPort(4789));

        assertThat(store.entries()).isEqualTo(entries + 3);
    }

    @Test
    void avoidsFaultyNode() {
        node("n1");
        node("n2");
        tasks("load", 1, task -> task.setNodeId("n2"));
        tasks("load", 1, task -> task.setNodeId("n2"));
        for (int i = 0; i < 5; i++) {
            String id = task("web", task -> task);
            assertThat(find(id).getNodeId()).isEqualTo("n1");
            report(id, TaskState.FAILED);
            requestShutdown(id);
        }
        assertThat(find(task("web", task -> task)).getNodeId()).isEqualTo("n2");
        assertThat(find(task("other", task -> task)).getNodeId()).isEqualTo("n1");

        loops.advance(Duration.ofMinutes(6));
        assertThat(find(task("web", task -> task)).getNodeId()).isEqualTo("n1");
    }

    @Test
    void prefersNodesThatHavePulledTheImageOfAnUpdate() {
        node("n1");
        node("n2");
        Task first = find(task("web", task -> task.setNodeId("n2")));
        store.write(tx -> {
            Service.Builder web = Service.newBuilder().setId("web").setSpecVersion(first.getSpecVersion());
            web.getUpdateStatusBuilder().getImageBuilder().addNodeIds("n2");
            tx.services()
                    .get("web")
                    .ifPresentOrElse(
                            stored -> tx.update(
                                    stored.toBuilder().mergeFrom(web.build()).build()),
                            () -> tx.create(web.build()));
        });

        assertThat(find(task("web", task -> task)).getNodeId()).isEqualTo("n2");
    }

    @Test
    void prefersNodesWithImageThatCannotBePulled() {
        node("n1");
        node("n2");
        node("n3", node -> node.setDescription(NodeDescription.newBuilder().addLocalImages("app:latest")));
        UnaryOperator<Task.Builder> app = task -> {
            task.getSpecBuilder().getContainerBuilder().setImage("app");
            return task;
        };
        String first = task("web", app);
        assertThat(find(first).getNodeId()).isEqualTo("n1");

        store.write(tx -> tx.update(find(first).toBuilder()
                .setDesiredState(TaskState.SHUTDOWN)
                .setStatus(TaskStatus.newBuilder()
                        .setState(TaskState.REJECTED)
                        .setReason(TaskStatus.Reason.IMAGE_UNAVAILABLE)
                        .setAppliedAt(Times.timestamp(loops.now())))
                .build()));
        loops.settle();

        assertThat(find(task("web", app)).getNodeId()).isEqualTo("n3");
        assertThat(find(task("web", app)).getNodeId()).isEqualTo("n3");
        loops.advance(Duration.ofMinutes(6));
        assertThat(find(task("web", app)).getNodeId()).isEqualTo("n1");
    }

    @Test
    void schedulesReplacementOnNodeWithItsVolume() {
        node("n1");
        node("n2");
        String first = task("db", mounting("data"));
        String home = find(first).getNodeId();
        tasks("load", 3, task -> task.setNodeId(home));
        requestShutdown(first);
        assertThat(find(task("db", mounting("data"))).getNodeId()).isEqualTo(home);

        change(home, node -> node.setSpec(NodeSpec.newBuilder().setAvailability(Availability.DRAIN)));
        assertThat(find(task("db", mounting("data"))).getNodeId()).isNotEmpty().isNotEqualTo(home);
    }

    @Test
    void keepsFailingTaskOnNodeWithItsVolume() {
        node("n1");
        node("n2");
        String home = find(task("db", mounting("data"))).getNodeId();
        for (int i = 0; i < 6; i++) {
            String id = task("db", mounting("data"));
            assertThat(find(id).getNodeId()).isEqualTo(home);
            report(id, TaskState.FAILED);
            requestShutdown(id);
        }
    }

    /** For example, the node cannot pull the image. */
    @Test
    void leavesNodeThatRejectedEveryAttempt() {
        node("n1");
        node("n2");
        String first = task("db", mounting("data"));
        String refusing = find(first).getNodeId();
        report(first, TaskState.REJECTED);
        requestShutdown(first);
        for (int i = 0; i < 4; i++) {
            String id = task("db", mounting("data"));
            assertThat(find(id).getNodeId()).isEqualTo(refusing);
            report(id, TaskState.REJECTED);
            requestShutdown(id);
        }

        assertThat(find(task("db", mounting("data"))).getNodeId()).isNotEqualTo(refusing);
    }

    /** The new task starts after the old task has ended. */
    @Test
    void replacementReusesCapacityOnNodeWithItsVolume() {
        node("n1", resources(1, 0));
        node("n2", resources(1, 0));
        String first = task("db", both(mounting("data"), reserving(1, 0)));
        requestShutdown(first);
        assertThat(find(task("db", both(mounting("data"), reserving(1, 0)))).getNodeId())
                .isEqualTo(find(first).getNodeId());
    }

    @Test
    void assignsPinnedTaskOnlyToItsNode() {
        node("n1", node -> node.setSpec(NodeSpec.newBuilder().setAvailability(Availability.PAUSE)));
        node("n2");
        String id = task("agent", task -> task.setNodeId("n1").setSlot(0));
        assertThat(status(id).getErr()).isEqualTo("no suitable node (1 node not available for new tasks)");

        change("n1", node -> node.clearSpec());
        assertThat(find(id).getNodeId()).isEqualTo("n1");
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void shutsDownTaskStoppedBeforeAssignment() {
        String id = task("web", task -> task);
        requestShutdown(id);

        assertThat(status(id).getState()).isEqualTo(TaskState.SHUTDOWN);
    }

    @Test
    void ignoresUnallocatedTasks() {
        node("n1");
        String id = task("web", task -> task.setStatus(TaskStatus.newBuilder().setState(TaskState.NEW)));

        assertThat(status(id).getState()).isEqualTo(TaskState.NEW);
    }

    @Test
    void newLeaderRestoresReservations() {
        node("n1", resources(1, 100));
        task("web", reserving(1, 0));
        String waiting = task("web", reserving(1, 0));
        new Scheduler(store, loops, (node, request, responses) -> new Inbox<>()).start();
        loops.settle();

        assertThat(status(waiting).getState()).isEqualTo(TaskState.PENDING);
    }

    @Test
    void groupsTasksWithoutServiceByRequirements() {
        node("n1", resources(1, 100));
        String small = task("", task -> task);
        String big = task("", reserving(2, 0));

        assertThat(status(small).getState()).isEqualTo(TaskState.ASSIGNED);
        assertThat(status(big).getErr()).isEqualTo("no suitable node (insufficient resources on 1 node)");
    }

    @Test
    void spreadsTenThousandTasksEvenly() {
        store.write(tx -> {
            for (int i = 0; i < 1000; i++) {
                tx.create(Node.newBuilder()
                        .setId("n" + i)
                        .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY))
                        .build());
            }
        });
        store.write(tx -> {
            for (int i = 0; i < 10_000; i++) {
                tx.create(pendingTask("web", "t" + i).build());
            }
        });
        loops.settle();

        for (Node node : store.view().nodes().all()) {
            assertThat(store.view().tasks().onNode(node.getId())).hasSize(10);
        }
    }

    @Test
    void newSpecVersionResetsFailureCounts() {
        node("n1");
        node("n2");
        tasks("load", 2, task -> task.setNodeId("n2").setSlot(0));
        for (int i = 0; i < 5; i++) {
            String id = task("web", task -> task);
            report(id, TaskState.REJECTED);
            requestShutdown(id);
        }

        assertThat(find(task(
                                "web",
                                task -> task.setSpecVersion(Version.newBuilder().setIndex(2))))
                        .getNodeId())
                .isEqualTo("n1");
    }

    @Test
    void constraintRejectionsDoNotMakeNodeFaulty() {
        node("n1");
        node("n2");
        tasks("load", 2, task -> task.setNodeId("n2").setSlot(0));
        for (int i = 0; i < 6; i++) {
            String id = task("web", task -> task);
            store.write(tx -> tx.update(find(id).toBuilder()
                    .setStatus(TaskStatus.newBuilder()
                            .setState(TaskState.REJECTED)
                            .setAppliedAt(Times.timestamp(loops.now()))
                            .setReason(TaskStatus.Reason.CONSTRAINTS_VIOLATED_AND_STOPPED))
                    .build()));
            requestShutdown(id);
        }

        assertThat(find(task("web", task -> task)).getNodeId()).isEqualTo("n1");
    }

    @Test
    void globalTaskFailuresDoNotMakeNodeFaulty() {
        node("n1");
        node("n2");
        tasks("load", 2, task -> task.setNodeId("n2").setSlot(0));
        for (int i = 0; i < 6; i++) {
            String id = task("web", task -> task.setNodeId("n1").setSlot(0));
            report(id, TaskState.FAILED);
            requestShutdown(id);
        }

        assertThat(find(task("web", task -> task)).getNodeId()).isEqualTo("n1");
    }

    @Test
    void newTaskInBlockedGroupGetsSameReason() {
        node("n1", resources(1, 0));
        tasks("web", 2, reserving(1, 0));
        long entries = store.entries();
        String late = task("web", reserving(1, 0));

        assertThat(status(late).getErr()).isEqualTo("no suitable node (insufficient resources on 1 node)");
        assertThat(store.entries()).isEqualTo(entries + 2);
    }

    @Test
    void updatesPendingReason() {
        node("n1", resources(1, 0));
        String waiting = task("web", reserving(2, 0));
        node("n2");
        assertThat(status(waiting).getErr()).isEqualTo("no suitable node (insufficient resources on 2 nodes)");

        store.write(tx -> tx.delete(Kind.NODE, "n2"));
        loops.settle();
        assertThat(status(waiting).getErr()).isEqualTo("no suitable node (insufficient resources on 1 node)");
    }

    @Test
    void updatesNodeCountInOnlyOnePendingTask() {
        node("n1", resources(1, 0));
        tasks("web", 3, reserving(2, 0));
        node("n2", resources(1, 0));
        assertThat(reasons())
                .containsExactlyInAnyOrder(
                        "no suitable node (insufficient resources on 2 nodes)",
                        "no suitable node (insufficient resources on 1 node)",
                        "no suitable node (insufficient resources on 1 node)");

        change("n1", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN)));
        assertThat(reasons())
                .filteredOn(reason -> reason.contains("not available"))
                .hasSize(1);
        change("n2", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN)));
        assertThat(reasons()).containsOnly("no suitable node (2 nodes not available for new tasks)");
    }

    private List<String> reasons() {
        return store.view().tasks().all().stream()
                .map(task -> task.getStatus().getErr())
                .toList();
    }

    @Test
    void endedTasksUseNoCapacity() {
        node("n1", resources(1, 0));
        store.write(tx -> tx.create(reserving(1, 0)
                .apply(pendingTask("old", "old"))
                .setNodeId("n1")
                .setDesiredState(TaskState.SHUTDOWN)
                .setStatus(TaskStatus.newBuilder().setState(TaskState.FAILED))
                .build()));

        assertThat(status(task("web", reserving(1, 0))).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void completedJobTasksDoNotCountAsLoad() {
        UnaryOperator<Task.Builder> job = both(
                placed(placement -> placement.setMaxReplicas(1)), task -> task.setDesiredState(TaskState.COMPLETE));
        node("n1");
        String first = task("job", job);
        String second = task("job", job);
        assertThat(status(second).getState()).isEqualTo(TaskState.PENDING);

        report(first, TaskState.COMPLETE);
        assertThat(status(second).getState()).isEqualTo(TaskState.ASSIGNED);
        report(second, TaskState.COMPLETE);
        node("n2");
        tasks("load", 1, task -> task.setNodeId("n2"));
        assertThat(find(task("web", task -> task)).getNodeId()).isEqualTo("n1");
    }

    @Test
    void stoppingTaskStillHoldsItsResources() {
        node("n1", resources(1, 0));
        String first = task("web", reserving(1, 0));
        requestShutdown(first);
        String second = task("web", reserving(1, 0));
        assertThat(status(second).getState()).isEqualTo(TaskState.PENDING);

        report(first, TaskState.SHUTDOWN);
        assertThat(status(second).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void countsTasksRecordedBeforeTheirNode() {
        store.write(tx -> tx.create(pendingTask("web", "early")
                .setNodeId("n1")
                .setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING))
                .build()));
        loops.settle();
        node("n1");
        node("n2");

        assertThat(find(task("web", task -> task)).getNodeId()).isEqualTo("n2");
    }

    @Test
    void dropsAssignmentToNodeThatWentDown() {
        node("n1");
        store.write(tx -> {
            tx.create(pendingTask("web", "t").build());
        });
        store.write(tx -> tx.update(tx.nodes().get("n1").orElseThrow().toBuilder()
                .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN))
                .build()));
        loops.settle();
        assertThat(status("t").getErr()).isEqualTo("no suitable node (1 node not available for new tasks)");

        node("n2");
        assertThat(find("t").getNodeId()).isEqualTo("n2");
    }

    /** The middle node reaches the others' task count before the iterator has visited them. */
    @Test
    void fillsEmptyNodeFirstThenSpreadsOverAll() {
        node("n1");
        node("n3");
        tasks("web", 6, task -> task);
        node("n2");
        tasks("web", 10, task -> task);

        assertThat(counts("web", "n1", "n2", "n3")).containsExactlyInAnyOrder(6L, 5L, 5L);
    }
}
