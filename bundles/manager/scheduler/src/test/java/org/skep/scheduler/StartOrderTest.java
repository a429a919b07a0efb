package org.skep.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.Version;
import org.skep.store.Kind;

/** Tests a service web that depends on a service db. */
class StartOrderTest extends SchedulerFixture {

    @BeforeEach
    void nodes() {
        node("n1");
    }

    private void service(String name, UnaryOperator<ServiceSpec.Builder> more) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder()
                .setReplicated(ReplicatedService.newBuilder().setReplicas(1));
        spec.getAnnotationsBuilder().setName(name);
        store.write(tx -> tx.create(Service.newBuilder()
                .setId(name)
                .setSpec(more.apply(spec))
                .setSpecVersion(Version.newBuilder().setIndex(1))
                .build()));
        loops.settle();
    }

    private void change(UnaryOperator<Service.Builder> change) {
        store.write(tx -> tx.update(
                change.apply(tx.services().get("db").orElseThrow().toBuilder()).build()));
        loops.settle();
    }

    private String web(Condition condition) {
        service("db", spec -> spec);
        service(
                "web",
                spec -> spec.addDependsOn(
                        ServiceDependency.newBuilder().setService("db").setCondition(condition)));
        return task("web", task -> task);
    }

    private boolean starts(String id) {
        return status(id).getState() == TaskState.ASSIGNED;
    }

    @ParameterizedTest
    @CsvSource({
        "STARTED, STARTING, waits until db has started",
        "HEALTHY, RUNNING, waits until db is healthy",
        "COMPLETED, COMPLETE, waits until db has completed"
    })
    void startsWhenDependencyConditionIsMet(Condition condition, TaskState enough, String reason) {
        String web = web(condition);
        String db = task("db", task -> task);

        for (TaskState state :
                new TaskState[] {TaskState.PREPARING, TaskState.STARTING, TaskState.RUNNING, TaskState.COMPLETE}) {
            report(db, state);
            if (state == enough) {
                break;
            }
            assertThat(status(web)).returns(reason, TaskStatus::getErr).returns(true, TaskStatus::getHeldBack);
        }

        assertThat(starts(web)).isTrue();
        assertThat(status(web).getHeldBack()).isFalse();
    }

    @Test
    void waitsForACompletedDependencyThatWasStoppedAndRunsAgain() {
        service("db", spec -> spec);
        report(task("db", task -> task.setResting(true)), TaskState.COMPLETE);
        service(
                "web",
                spec -> spec.addDependsOn(
                        ServiceDependency.newBuilder().setService("db").setCondition(Condition.COMPLETED)));
        String web = task("web", task -> task);
        assertThat(starts(web)).isFalse();

        report(task("db", task -> task), TaskState.COMPLETE);
        assertThat(starts(web)).isTrue();
    }

    @Test
    void ignoresRemovedOrEmptyDependency() {
        String web = web(Condition.HEALTHY);
        change(db -> {
            db.getSpecBuilder().getReplicatedBuilder().setReplicas(0);
            return db;
        });
        assertThat(starts(web)).isTrue();

        change(db -> {
            db.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
            return db;
        });
        String next = task("web", task -> task);
        assertThat(starts(next)).isFalse();
        store.write(tx -> tx.delete(Kind.SERVICE, "db"));
        loops.settle();
        assertThat(starts(next)).isTrue();
    }

    @Test
    void finishedOneShotServiceCountsAsStarted() {
        String web = web(Condition.STARTED);
        String db = task("db", task -> task);

        report(db, TaskState.FAILED);
        assertThat(starts(web)).as("the task may still be restarted").isFalse();
        requestShutdown(db);
        assertThat(starts(web)).isTrue();
    }

    @Test
    void updatedDependencyMustCompleteAgain() {
        String web = web(Condition.COMPLETED);
        String db = task("db", task -> task);
        report(db, TaskState.COMPLETE);
        assertThat(starts(web)).isTrue();

        change(StartOrderTest::updated);
        String next = task("web", task -> task);
        assertThat(starts(next)).isFalse();
        report(task("db", StartOrderTest::ofUpdate), TaskState.COMPLETE);
        assertThat(starts(next)).isTrue();
    }

    @Test
    void countsOnlyNewTasksOfDependencyUnlessUpdateIsPaused() {
        String web = web(Condition.HEALTHY);
        report(task("db", task -> task), TaskState.RUNNING);
        assertThat(starts(web)).isTrue();

        change(StartOrderTest::updated);
        String next = task("web", task -> task);
        assertThat(starts(next)).isFalse();
        change(db -> db.setUpdateStatus(UpdateStatus.newBuilder().setState(UpdateState.PAUSED)));
        assertThat(starts(next)).isTrue();
    }

    @Test
    void countsOldTasksOfHeldDependency() {
        web(Condition.HEALTHY);
        report(task("db", task -> task), TaskState.RUNNING);

        change(db -> {
            db.addHeldByBuilder().setService("schema");
            return updated(db);
        });

        assertThat(starts(task("web", task -> task))).isTrue();
    }

    private static Service.Builder updated(Service.Builder db) {
        db.getSpecBuilder().getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.ON_FAILURE);
        return db.setSpecVersion(Version.newBuilder().setIndex(2));
    }

    private static Task.Builder ofUpdate(Task.Builder task) {
        return task.setSpecVersion(Version.newBuilder().setIndex(2));
    }

    @Test
    void ignoresStatusFromBeforeReboot() {
        String web = web(Condition.HEALTHY);
        change("n1", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.UNKNOWN)));
        node("n2");
        String db = task(
                "db",
                task -> task.setNodeId("n1")
                        .setStatus(TaskStatus.newBuilder()
                                .setState(TaskState.RUNNING)
                                .setBootId("first")));
        assertThat(starts(web)).isFalse();

        change(
                "n1",
                node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY))
                        .setDescription(node.getDescription().toBuilder().setBootId("second")));
        loops.advance(Duration.ofMinutes(1));
        assertThat(starts(web)).isFalse();
        report(db, TaskState.FAILED);
        assertThat(starts(web)).isFalse();

        report(task("db", task -> task), TaskState.RUNNING);
        assertThat(starts(web)).isTrue();
    }
}
