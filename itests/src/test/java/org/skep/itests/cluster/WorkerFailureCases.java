package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.itests.Distribution;
import org.skep.itests.LongTest;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.ConfigWriters;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests the tasks on workers while workers or managers fail and recover. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class WorkerFailureCases extends SharedSwarmCases {

    private static final int REPLICAS = 6;
    private static final String SLEEP = "sleep 90003";

    private final VirtualHost worker = hosts.get(4);
    private final VirtualHost other = hosts.get(5);

    private Set<String> before;

    WorkerFailureCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @BeforeAll
    void joinWorkers() {
        requireWorker(worker);
        requireWorker(other);
        swarm.managers().forEach(manager -> swarm.skep("node update --availability drain " + manager));
    }

    @BeforeEach
    void deployService() {
        swarm.skep("service create -d --update-monitor 100ms --name work --replicas " + REPLICAS + " any " + SLEEP);
        before = swarm.awaitRunning("work", REPLICAS);
    }

    @AfterEach
    void restoreSwarm() {
        hosts.restoreAll();
        swarm.workers().forEach(node -> swarm.skep("node update --availability active " + node));
        swarm.awaitHealthy();
        swarm.skep("service rm work");
        SwarmFixture.eventually("no process is left", () -> countProcesses() == 0);
    }

    private int countProcesses() {
        return hosts.all().stream()
                .filter(VirtualHost::isOn)
                .mapToInt(host -> SwarmFixture.countProcesses(host, SLEEP))
                .sum();
    }

    private void awaitDown() {
        SwarmFixture.eventually(
                worker + " is down",
                () -> SwarmFixture.status(swarm.anyManager(), worker).equals("Down"));
    }

    private void awaitOneProcessForEachTask() {
        swarm.awaitHealthy();
        swarm.awaitRunning("work", REPLICAS);
        SwarmFixture.eventually("no task runs twice", () -> countProcesses() == REPLICAS);
    }

    @Test
    void reschedulesTasksOfWorkerThatFailsWithTheLeader() {
        // With this period, the grace period for a worker that may be slow is longer than the test's timeout.
        swarm.skep("swarm update --dispatcher-heartbeat 12s");
        List.of(swarm.leader(), worker).parallelStream().forEach(VirtualHost::powerOff);

        Set<String> after = swarm.awaitRunning("work", REPLICAS, worker);
        assertThat(after)
                .containsAll(before.stream()
                        .filter(task -> task.endsWith("@" + other.name()))
                        .toList());
        swarm.skep("swarm update --dispatcher-heartbeat 5s");
    }

    @Test
    void startsTasksAfterAnUpdateOfJava() {
        // The helper of a newer Java refuses to work for a running JVM.
        String helper =
                Path.of(System.getProperty("java.home"), "lib/jspawnhelper").toString();
        worker.run("mount", "--bind", "/bin/false", helper).expectSuccess();
        try {
            swarm.skep("node update --availability drain " + other);
            swarm.awaitRunning("work", REPLICAS, other);
        } finally {
            worker.run("umount", "--lazy", helper).expectSuccess();
        }
    }

    @Test
    void reschedulesTasksOfFrozenDaemon() {
        worker.skepd().freeze();
        try {
            awaitDown();
            swarm.awaitRunning("work", REPLICAS, worker);
        } finally {
            worker.skepd().thaw();
        }

        awaitOneProcessForEachTask();
    }

    /** Runs last, because the hosts keep the new version. */
    @Test
    @Order(Integer.MAX_VALUE)
    @LongTest
    void upgradesAllHostsWithoutRestartingTasks() {
        String old = Distribution.unpack().version();
        Path archive = Distribution.unpack().archive("0.99.0", worker.home());
        Set<String> processes = taskProcesses();
        Map<String, String> acknowledged;
        try (ConfigWriters writers = new ConfigWriters("upgrade", swarm.managers(), Duration.ofMillis(700))) {
            assertThat(swarm.skep("swarm upgrade --dry-run " + archive).lines()).hasSize(6);
            swarm.startUpgrade(archive);
            awaitVersion("0.99.0", 1);
            swarm.skep("swarm upgrade --rollback");
            awaitVersion(old, 5);
            swarm.startUpgrade(archive);
            awaitVersion("0.99.0", 5);
            writers.awaitProgress();
            writers.stop();
            acknowledged = writers.acknowledged();
            System.out.printf(
                    "all hosts upgraded: %d writes acknowledged, longest gap %d ms%n",
                    acknowledged.size(), writers.longestGap().toMillis());
        }

        assertThat(swarm.awaitRunning("work", REPLICAS)).isEqualTo(before);
        assertThat(taskProcesses()).isEqualTo(processes);
        swarm.assertNoWritesLost(acknowledged);
    }

    /** Waits for each host separately, because hosts upgrade sequentially. */
    private void awaitVersion(String version, int hostCount) {
        // All hosts download and unpack a large archive at the same time.
        SwarmFixture.awaitValue(
                "all hosts have fetched the release",
                Duration.ofMinutes(5),
                () -> Optional.of(versions("Fetching")).filter(List::isEmpty));
        for (int number = 1; number <= hostCount; number++) {
            int count = number;
            SwarmFixture.awaitValue(
                    count + " hosts run " + version,
                    Duration.ofMinutes(5),
                    () -> Optional.of(versions("Done"))
                            .filter(done ->
                                    done.stream().filter(version::equals).count() >= count));
        }
    }

    /** Returns the versions of the hosts in the given upgrade state. */
    private List<String> versions(String state) {
        return SwarmFixture.table(swarm.anyManager(), "swarm upgrade", "State", "Version").stream()
                .filter(row -> row.get(0).equals(state))
                .map(row -> row.get(1))
                .toList();
    }

    private Set<String> taskProcesses() {
        return hosts.all().stream()
                .flatMap(
                        host -> host.run("pgrep", "-fx", SLEEP).lines().stream().map(pid -> host + " " + pid))
                .collect(Collectors.toSet());
    }

    @Test
    void partitionedWorkerKeepsItsTasksUntilItReconnects() {
        int localCount = SwarmFixture.countProcesses(worker, SLEEP);
        assertThat(localCount).isPositive();
        worker.unplug();
        swarm.awaitRunning("work", REPLICAS, worker);

        assertThat(SwarmFixture.countProcesses(worker, SLEEP)).isEqualTo(localCount);

        worker.plugIn();
        awaitOneProcessForEachTask();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneWayPacketLossLeavesNoDuplicateTasks(boolean dropFromWorker) {
        for (VirtualHost manager : swarm.managers()) {
            if (dropFromWorker) {
                worker.dropTo(manager);
            } else {
                manager.dropTo(worker);
            }
        }
        swarm.awaitRunning("work", REPLICAS, worker);

        hosts.heal();
        awaitOneProcessForEachTask();
    }

    @Test
    void restartedWorkerPreservesItsTasks() {
        // On a busy machine, a restart may take longer than the default heartbeat timeout.
        swarm.skep("swarm update --dispatcher-heartbeat 20s");
        worker.skepd().kill();
        worker.skepd().start();
        swarm.awaitHealthy();
        other.skepd().stop();
        other.skepd().start();
        swarm.awaitHealthy();

        assertThat(swarm.awaitRunning("work", REPLICAS)).isEqualTo(before);
        assertThat(SwarmFixture.table(swarm.anyManager(), "service ps work", "ID"))
                .hasSize(REPLICAS);
        swarm.skep("swarm update --dispatcher-heartbeat 5s");
    }

    @Test
    @LongTest
    void workersSwitchManagersWithoutRestartingTasks() {
        for (VirtualHost manager : swarm.managers()) {
            manager.skepd().kill();
            SwarmFixture.eventually(
                    "workers are ready",
                    () -> swarm.workers().stream()
                            .allMatch(node ->
                                    SwarmFixture.status(swarm.leader(), node).equals("Ready")));
            manager.skepd().start();
            swarm.awaitHealthy();
        }
        assertThat(swarm.awaitRunning("work", REPLICAS)).isEqualTo(before);
        assertThat(SwarmFixture.table(swarm.anyManager(), "service ps work", "ID"))
                .hasSize(REPLICAS);
    }

    @Test
    void tasksKeepRunningWhileManagersAreUnreachable() {
        swarm.skep("swarm update --dispatcher-heartbeat 2s");
        swarm.managers().forEach(VirtualHost::unplug);
        // Longer than the heartbeat timeout.
        worker.run("sleep", "8");
        assertThat(countProcesses()).isEqualTo(REPLICAS);
        swarm.managers().forEach(VirtualHost::plugIn);

        awaitOneProcessForEachTask();
        assertThat(swarm.awaitRunning("work", REPLICAS)).isEqualTo(before);
        swarm.skep("swarm update --dispatcher-heartbeat 5s");
    }

    @Test
    void drainWaitsUntilTheNodeHasNoTasks() {
        Result drained = swarm.anyManager().skep("node drain " + worker + " --wait --timeout 60s");

        assertThat(drained.status()).as(drained.err()).isZero();
        assertThat(SwarmFixture.countProcesses(worker, SLEEP)).isZero();
        swarm.awaitRunning("work", REPLICAS, worker);
    }

    @Test
    void reschedulesTasksAndRemovesNodeOnlyWhenItIsDown() {
        Result refused = swarm.anyManager().skep("node rm " + worker);
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err().lines()).hasSizeLessThanOrEqualTo(2);

        worker.powerOff();
        awaitDown();
        swarm.awaitRunning("work", REPLICAS, worker);
        swarm.skep("node rm " + worker);
        assertThat(SwarmFixture.status(swarm.anyManager(), worker)).isEmpty();

        worker.powerOn();
        worker.skepd().start();
        SwarmFixture.eventually(
                "the worker reports that it was removed",
                () -> worker.skep("info").out().contains("was removed"));
        assertThat(List.of("", "Down"))
                .as("a removed node cannot reconnect")
                .contains(SwarmFixture.status(swarm.anyManager(), worker));
        worker.skep("swarm leave --force").expectSuccess();
        swarm.join(worker, "worker");
    }
}
