package org.skep.alerts.condition;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.alerts.AlertSettings;
import org.skep.alerts.state.Alert;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.BackupInfo;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.TaskInfo;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class SwarmConditionsTest {

    private final TestSwarm swarm = new TestSwarm();
    private final SwarmConditions source = new SwarmConditions(swarm.swarm());

    /** A service with a status that the test kit cannot produce. */
    private record StubService(
            ServiceDefinition definition,
            ServiceInfo.Phase phase,
            ServiceInfo.UpdateState updateState,
            List<RunInfo> runs)
            implements ServiceInfo {

        @Override
        public String id() {
            return "stub";
        }

        @Override
        public Instant createdAt() {
            return Instant.EPOCH;
        }

        @Override
        public long revision() {
            return 1;
        }

        @Override
        public String reason() {
            return "a task failed";
        }

        @Override
        public String updateMessage() {
            return "";
        }
    }

    @AfterEach
    void closeSwarm() {
        swarm.close();
    }

    private static List<String> names(List<Condition> conditions) {
        return conditions.stream().map(Alert::nameOf).toList();
    }

    private List<String> names() {
        return names(source.conditions());
    }

    private List<String> check(
            TestService service, ServiceInfo.Phase phase, ServiceInfo.UpdateState update, RunInfo.State... states) {
        List<RunInfo> runs = Arrays.stream(states)
                .map(state -> new RunInfo(1, "schedule", state, Instant.EPOCH, Optional.empty(), ""))
                .toList();
        ConditionList conditions = new ConditionList(swarm.view());
        new ServiceConditions(swarm.view(), swarm.now(), Set.of(), conditions)
                .check(new StubService(service.definition(), phase, update, runs));
        return names(conditions.toList());
    }

    private List<String> checkRuns(RunInfo.State... newestFirst) {
        TestService job = TestService.job("report").label("skep.on-demand", "true");
        return check(job, ServiceInfo.Phase.CONVERGED, ServiceInfo.UpdateState.NONE, newestFirst);
    }

    private List<String> checkBackup(Instant nextDue, Optional<Instant> activeSince, Optional<String> failure) {
        BackupInfo backup = new BackupInfo(
                "data", Optional.empty(), "@daily", "", Optional.of(nextDue), activeSince, Optional.empty(), failure);
        ConditionList conditions = new ConditionList(swarm.view());
        BackupConditions.check(backup, swarm.now(), conditions::add);
        return names(conditions.toList());
    }

    @Test
    void healthySwarmWithOneManagerHasNoConditions() {
        swarm.deploy(TestService.replicated("web", 2));
        swarm.runTasks("web");
        swarm.advance(Duration.ofMinutes(5));

        assertThat(names()).isEmpty();
    }

    @Test
    void reportsStuckService() {
        swarm.deploy(TestService.replicated("web", 1).reserveCpus(100));
        swarm.advance(Duration.ofMinutes(1));

        assertThat(names()).containsExactly("service-stuck/web");
    }

    @Test
    void reportsCrashLoopUntilTaskIsStable() {
        String id = swarm.deploy(TestService.replicated("web", 1));
        for (int i = 0; i < 4; i++) {
            swarm.runTasks("web");
            TaskInfo running = swarm.view().tasks(id).stream()
                    .filter(task -> task.state() == TaskInfo.State.RUNNING)
                    .findFirst()
                    .orElseThrow();
            swarm.exitTask(running.id(), 1);
            swarm.advance(Duration.ofMinutes(2));
        }
        assertThat(names()).containsExactly("crash-loop/web");

        swarm.runTasks("web");
        assertThat(names()).containsExactly("crash-loop/web");
        swarm.advance(Duration.ofMinutes(1));
        assertThat(names()).isEmpty();
    }

    @Test
    void reportsLostNodeInsteadOfItsServices() throws Exception {
        String worker = swarm.addNode("worker1");
        swarm.deploy(TestService.replicated("web", 2).reserveCpus(40));
        swarm.runTasks("web");
        swarm.setNodeDown(worker, true);
        swarm.advance(Duration.ofMinutes(2));

        assertThat(source.conditions())
                .extracting(Condition::summary)
                .containsExactly("Node worker1 is down; stuck services: web");

        // An alert that was already firing must not be resolved by the loss of a node.
        Condition stuck = new Condition("service-stuck", "web", Optional.empty(), Severity.CRITICAL, "", Duration.ZERO);
        Alert alert = new Alert("swarm", stuck, swarm.now(), swarm.now(), true, Optional.empty(), List.of());
        swarm.swarm().update(tx -> tx.put(Alert.TYPE, alert.name(), alert));
        assertThat(names()).containsExactlyInAnyOrder("service-stuck/web", "node-down/worker1");
    }

    @Test
    void reportsUnrelatedStuckServiceWhileNodeIsDown() {
        swarm.setNodeDown(swarm.addNode("worker1"), true);
        swarm.deploy(TestService.replicated("web", 1).reserveCpus(100));
        swarm.advance(Duration.ofMinutes(1));

        assertThat(names()).containsExactlyInAnyOrder("service-stuck/web", "node-down/worker1");
    }

    @Test
    void reportsANodeThatCannotStartTasks() {
        String worker = swarm.addNode("worker1");
        swarm.setNodeProblem(worker, "the docker runtime does not respond");
        assertThat(names()).containsExactly("node-unhealthy/worker1");

        swarm.setNodeProblem(worker, "");
        assertThat(names()).isEmpty();
    }

    @Test
    void reportsDiskAtConfiguredLimit() {
        String worker = swarm.addNode("worker1");
        swarm.setDiskUsed(worker, 80);
        assertThat(names()).isEmpty();

        swarm.set(AlertSettings.DISK_PERCENT, "80");
        assertThat(names()).containsExactly("disk-nearly-full/worker1");

        swarm.addOldCopy(worker, "shop_db");
        assertThat(source.conditions().getFirst().summary()).contains("old copies of service shop_db", "old-copy rm");
    }

    @Test
    void stoppedServiceRaisesNoAlert() {
        swarm.deploy(TestService.replicated("web", 2));
        swarm.setStopped("web", true);
        swarm.advance(Duration.ofHours(1));

        assertThat(names()).isEmpty();
    }

    @Test
    void reportsThatNoManagerMayFail() {
        swarm.setManagers(3, 3);
        assertThat(names()).isEmpty();

        swarm.setManagers(3, 2);
        assertThat(names()).containsExactly("no-manager-may-fail/swarm");
    }

    @Test
    void reportsFailedUpdates() {
        TestService web = TestService.replicated("web", 1);

        assertThat(check(web, ServiceInfo.Phase.STUCK, ServiceInfo.UpdateState.PAUSED))
                .containsExactly("update-paused/web");
        assertThat(check(web, ServiceInfo.Phase.CONVERGED, ServiceInfo.UpdateState.ROLLED_BACK))
                .containsExactly("update-rolled-back/web");
    }

    @Test
    void reportsFailedRunUntilLaterRunSucceeds() {
        assertThat(checkRuns(RunInfo.State.RUNNING, RunInfo.State.STOPPED, RunInfo.State.FAILED))
                .containsExactly("job-failed/report");
        assertThat(checkRuns(RunInfo.State.SUCCEEDED, RunInfo.State.FAILED)).isEmpty();
    }

    @Test
    void reportsOrdinaryJobThatCannotComplete() {
        assertThat(check(TestService.job("migrate"), ServiceInfo.Phase.STUCK, ServiceInfo.UpdateState.NONE))
                .containsExactly("job-failed/migrate");
    }

    @Test
    void reportsFailedAndOverdueBackups() {
        Instant now = swarm.now();
        Instant earlier = now.minus(Duration.ofHours(7));

        assertThat(checkBackup(now, Optional.of(now), Optional.empty())).isEmpty();
        assertThat(checkBackup(now, Optional.empty(), Optional.of("no space"))).containsExactly("backup-failed/data");
        assertThat(checkBackup(earlier, Optional.empty(), Optional.empty())).containsExactly("backup-overdue/data");
        assertThat(checkBackup(now, Optional.of(earlier), Optional.empty())).containsExactly("backup-overdue/data");
    }
}
