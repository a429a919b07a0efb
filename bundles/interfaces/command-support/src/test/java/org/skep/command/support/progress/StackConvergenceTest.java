package org.skep.command.support.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.skep.api.command.StillRunning;
import org.skep.api.runtime.ContainerLabels;
import org.skep.control.ServiceChanges.Follower;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.ServiceState;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;

class StackConvergenceTest {

    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final FakeSession session = new FakeSession();
    private final Service web = Fakes.service("web", 1);
    private final Service db = Fakes.service("db", 1);
    /** The status of each service as a function of time. */
    private final Map<String, Function<Instant, ServiceState>> statuses = new HashMap<>();

    private Instant now = Fakes.NOW;

    /** Time passes while the command waits. */
    private Follower follow(String id) {
        return new Follower() {
            private boolean first = true;

            @Override
            public ServiceState next(Duration timeout) throws InterruptedException {
                now = first ? now : now.plus(timeout);
                first = false;
                if (Duration.between(Fakes.NOW, now).compareTo(LIMIT) > 0) {
                    throw new InterruptedException();
                }
                return statuses.get(id).apply(now);
            }

            @Override
            public void close() {}
        };
    }

    private void setStatus(Service service, Duration from, Task... tasks) {
        statuses.put(
                service.getId(),
                moment -> now.isBefore(Fakes.NOW.plus(from))
                        ? Fakes.serviceStatus(moment, service)
                        : Fakes.serviceStatus(moment, service, tasks));
    }

    private static StackChange change(Action action, Service service) {
        return StackChange.newBuilder()
                .setAction(action)
                .setNoun("service")
                .setName(service.getSpec().getAnnotations().getName())
                .setId(service.getId())
                .build();
    }

    private void await(StackChange... changes) throws InterruptedException {
        await(Instant.MAX, changes);
    }

    private void await(Instant deadline, StackChange... changes) throws InterruptedException {
        FakeControl control = new FakeControl();
        control.changes = this::follow;
        new StackConvergence(control, () -> now, session, new DeploymentTracker.Options(false, deadline))
                .await("shop", StackConvergence.goals(List.of(changes)), false);
    }

    private static Task running(Service service) {
        return Fakes.task(service, 1, 1, TaskState.RUNNING);
    }

    @Test
    void waitsForAllServicesAndUntilTheyAreStable() throws InterruptedException {
        setStatus(web, Duration.ofSeconds(1), running(web));
        setStatus(db, Duration.ofSeconds(3), running(db));

        await(change(Action.CREATE, web), change(Action.UPDATE, db));

        assertThat(Duration.between(Fakes.NOW, now)).isBetween(Duration.ofSeconds(8), Duration.ofSeconds(9));
        assertThat(session.stderr()).isEqualTo("""
                web: 0 out of 1 tasks
                db: 0 out of 1 tasks
                web: 1 out of 1 tasks
                db: 1 out of 1 tasks
                """);
    }

    @Test
    void doesNotMonitorUnchangedServices() throws InterruptedException {
        setStatus(web, Duration.ZERO, running(web));

        await(change(Action.NONE, web), change(Action.REMOVE, db));

        assertThat(Duration.between(Fakes.NOW, now)).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    void toleratesFailuresWhileOtherServicesStart() throws InterruptedException {
        Task waiting = Fakes.failed(Fakes.task(web, 1, 1, TaskState.PENDING), "no suitable node");
        setStatus(db, Duration.ofSeconds(60), running(db));
        statuses.put(
                web.getId(),
                moment -> Fakes.serviceStatus(
                        moment, web, now.isBefore(Fakes.NOW.plusSeconds(50)) ? waiting : running(web)));

        await(change(Action.CREATE, web), change(Action.CREATE, db));

        assertThat(now).isAfter(Fakes.NOW.plusSeconds(60));
    }

    @Test
    void reportsFailedServiceAndReason() {
        setStatus(web, Duration.ZERO, Fakes.failed(Fakes.task(web, 1, 1, TaskState.PENDING), "no suitable node"));
        setStatus(db, Duration.ZERO, running(db));

        assertThatThrownBy(() -> await(change(Action.CREATE, web), change(Action.CREATE, db)))
                .hasMessageContaining("stack shop did not converge: web: ")
                .hasMessageContaining("no suitable node");
    }

    @Test
    void stopsWaitingAtDeadline() {
        setStatus(web, Duration.ofSeconds(60), running(web));

        assertThatThrownBy(() -> await(Fakes.NOW.plusSeconds(30), change(Action.CREATE, web)))
                .hasMessageContaining("stack shop did not converge: web: 0 of 1 tasks are running");
        assertThat(now).isBefore(Fakes.NOW.plusSeconds(31));
    }

    @Test
    void oneShotServiceConvergesOnCompletion() throws InterruptedException {
        Service.Builder once = web.toBuilder();
        once.getSpecBuilder().getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.NONE);
        setStatus(once.build(), Duration.ofSeconds(1), Fakes.task(once.build(), 1, 1, TaskState.COMPLETE));

        await(change(Action.CREATE, web));

        assertThat(session.stderr()).endsWith("web: completed\n");
    }

    /** Sets up a Compose container that is running but fails its health check. */
    private void runsUnhealthy(Service like, Duration from) {
        Service.Builder service = like.toBuilder();
        service.getSpecBuilder().getTaskBuilder().getContainerBuilder().putLabels(ContainerLabels.PROJECT, "shop");
        Task.Builder task =
                Fakes.failed(Fakes.task(service.build(), 1, 1, TaskState.STARTING), "unhealthy container: no")
                        .toBuilder();
        task.getStatusBuilder().setReason(TaskStatus.Reason.UNHEALTHY);
        task.getStatusBuilder().getContainerBuilder().setContainerId("c1");
        setStatus(service.build(), from, task.build());
    }

    @Test
    void composeContainerNeedNotBeHealthy() throws InterruptedException {
        setStatus(web, Duration.ZERO, running(web));
        runsUnhealthy(db, Duration.ofSeconds(30));

        await(change(Action.CREATE, web), change(Action.CREATE, db));

        assertThat(session.stderr()).endsWith("db: running, but unhealthy\n");
    }

    @Test
    void failsWhenDependencyStaysUnhealthy() {
        Service.Builder site = web.toBuilder();
        site.getSpecBuilder()
                .addDependsOn(ServiceDependency.newBuilder().setService("db").setCondition(Condition.HEALTHY));
        setStatus(site.build(), Duration.ZERO, blockedTask("waits until db is healthy"));
        runsUnhealthy(db, Duration.ZERO);

        assertThatThrownBy(() -> await(change(Action.CREATE, web), change(Action.CREATE, db)))
                .hasMessageContaining("stack shop did not converge: db: ")
                .hasMessageContaining("unhealthy container: no");
    }

    @Test
    void waitsForDependencyToComplete() throws InterruptedException {
        Service.Builder migrate = db.toBuilder();
        migrate.getSpecBuilder().getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.ON_FAILURE);
        Service.Builder site = web.toBuilder();
        site.getSpecBuilder()
                .addDependsOn(ServiceDependency.newBuilder().setService("db").setCondition(Condition.COMPLETED));
        Task held = blockedTask("waits until db has completed");
        Function<Instant, Boolean> migrated = moment -> moment.isAfter(Fakes.NOW.plusSeconds(60));
        statuses.put(
                db.getId(),
                moment -> Fakes.serviceStatus(
                        moment,
                        migrate.build(),
                        Fakes.task(
                                migrate.build(),
                                1,
                                1,
                                migrated.apply(moment) ? TaskState.COMPLETE : TaskState.RUNNING)));
        statuses.put(
                web.getId(),
                moment -> Fakes.serviceStatus(
                        moment, site.build(), migrated.apply(moment) ? running(site.build()) : held));

        await(change(Action.CREATE, web), change(Action.CREATE, db));

        assertThat(now).isAfter(Fakes.NOW.plusSeconds(60));
    }

    private Task blockedTask(String reason) {
        Task.Builder task = Fakes.task(web, 1, 1, TaskState.PENDING).toBuilder();
        task.getStatusBuilder().setErr(reason).setHeldBack(true);
        return task.build();
    }

    @Test
    void failsWhenAConditionCanNeverBeMet() {
        Service.Builder once = db.toBuilder();
        once.getSpecBuilder().getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.NONE);
        Service.Builder site = web.toBuilder();
        site.getSpecBuilder()
                .addDependsOn(ServiceDependency.newBuilder().setService("db").setCondition(Condition.HEALTHY));
        setStatus(once.build(), Duration.ZERO, Fakes.task(once.build(), 1, 1, TaskState.COMPLETE));
        setStatus(site.build(), Duration.ZERO, blockedTask("waits until db is healthy"));

        assertThatThrownBy(() -> await(change(Action.CREATE, web), change(Action.CREATE, db)))
                .hasMessage(
                        "stack shop did not converge: web: 0 of 1 tasks are running; web.1: waits until db is healthy");
    }

    /** Three tasks that have crashed, and a fourth in the given state. */
    private Task[] crashed(TaskState fourth) {
        Task[] tasks = new Task[4];
        for (int i = 0; i < 3; i++) {
            Task.Builder task = Fakes.task(web, 1, i, TaskState.FAILED).toBuilder();
            task.getStatusBuilder()
                    .setErr("task: non-zero exit (1)")
                    .getContainerBuilder()
                    .setExitCode(1);
            tasks[i] = task.build();
        }
        tasks[3] = Fakes.task(web, 1, 3, fourth);
        return tasks;
    }

    @Test
    void aServiceThatCrashedUntilAnotherWasUpGetsOneMoreAttempt() throws InterruptedException {
        setStatus(db, Duration.ofSeconds(30), running(db));
        statuses.put(
                web.getId(),
                moment -> Fakes.serviceStatus(
                        moment,
                        web,
                        crashed(now.isBefore(Fakes.NOW.plusSeconds(70)) ? TaskState.READY : TaskState.RUNNING)));

        await(change(Action.CREATE, web), change(Action.CREATE, db));

        assertThat(now).isAfter(Fakes.NOW.plusSeconds(70));
    }

    @Test
    void aServiceThatFailsWhileOthersAreStillStartingFailsTheDeploy() {
        setStatus(db, Duration.ofSeconds(60), running(db));
        Task failed = Fakes.failed(Fakes.task(web, 1, 1, TaskState.FAILED), "task: non-zero exit (1)");
        statuses.put(
                web.getId(),
                moment -> Fakes.serviceStatus(
                        moment, web, now.isBefore(Fakes.NOW.plusSeconds(20)) ? running(web) : failed));

        assertThatThrownBy(() -> await(change(Action.CREATE, web), change(Action.CREATE, db)))
                .hasMessageContaining("web.1: failed on node host1");
    }

    @Test
    void reportsBackgroundOperationWhenInterrupted() {
        setStatus(web, LIMIT.multipliedBy(2));

        assertThatThrownBy(() -> await(change(Action.CREATE, web)))
                .isInstanceOf(StillRunning.class)
                .hasMessageContaining("stack ps shop");
    }
}
