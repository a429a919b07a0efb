package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.itests.Distribution;
import org.skep.itests.LongTest;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests everyday service operations with containers on three managers. */
abstract class OrchestrationCases extends SharedSwarmCases {

    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(3);

    OrchestrationCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterEach
    void cleanUp() {
        resetSwarm();
    }

    private Map<String, Long> tasksByNode(String service) {
        return swarm.runningTasks(service).stream()
                .collect(Collectors.groupingBy(task -> task.replaceAll(".*@", ""), Collectors.counting()));
    }

    @Test
    void execRunsInTasksOnEveryNode() {
        swarm.skep(
                "service create --update-monitor 100ms --name box --mode global --stop-signal KILL --hostname '{{.Node.Hostname}}'"
                        + " busybox sleep 100000");
        List<List<String>> tasks = SwarmFixture.table(hosts.get(1), "service ps --no-trunc box", "ID", "Node");

        for (List<String> task : tasks) {
            assertThat(swarm.skep("task exec " + task.get(0) + " hostname").strip())
                    .isEqualTo(task.get(1));
        }
        String remoteTask = tasks.stream()
                .filter(task -> task.get(1).equals("host3"))
                .findFirst()
                .orElseThrow()
                .get(0);
        Result failed = hosts.get(1).skep("task exec " + remoteTask + " sh -c 'echo out; echo err >&2; exit 7'");
        assertThat(failed.status()).isEqualTo(7);
        assertThat(failed.out()).isEqualTo("out\n");
        assertThat(failed.err()).contains("err");

        String text = "line\n".repeat(200_000);
        Result echoed = hosts.get(2).skepd().shell().run("task exec -i " + remoteTask + " cat", text, LONG_TIMEOUT);
        assertThat(echoed.expectSuccess()).isEqualTo(text);
        // Only the manager that was the leader has the event.
        assertThat(hosts.all().stream()
                        .map(host -> host.skep(
                                        "events --since 5m --until 0s --filter type=task --filter event=exec_end")
                                .expectSuccess())
                        .collect(Collectors.joining()))
                .contains(remoteTask)
                .contains("user=local");
        assertThat(swarm.skep("task stats --no-stream " + remoteTask)).contains("box");
        assertThat(hosts.get(1).skep("task exec nosuch true").err()).contains("nosuch");
    }

    @Test
    void combinesLogsOfAllTasksInTimeOrder() {
        swarm.skep("service create --update-monitor 100ms --name clock --mode global --stop-signal KILL busybox"
                + " sh -c 'for i in $(seq 200); do echo tick $i; usleep 5000; done; sleep 100000'");
        SwarmFixture.eventually(
                "all log lines have arrived",
                () -> swarm.skep("service logs --raw clock").lines().count() == 600);

        List<String> times = swarm.skep("service logs --timestamps --raw clock")
                .lines()
                .map(line -> line.split(" ")[0])
                .toList();
        assertThat(times).isSorted();
        assertThat(swarm.skep("service logs --raw --grep 'tick 19[0-9]' clock").lines())
                .hasSize(30);
        assertThat(swarm.skep("service logs --raw --tail 5 clock").lines()).hasSize(15);
        String middle = times.get(300);
        assertThat(swarm.skep("service logs --raw --until " + middle + " clock").lines())
                .hasSizeBetween(300, 302);
        assertThat(swarm.skep("service logs --raw --since " + middle + " clock").lines())
                .hasSizeBetween(299, 301);
    }

    @Test
    void keepsTheOldTasksUntilSomeNodeHasTheImage() {
        String image = "127.0.0.1:9/web:late";
        swarm.skep("service create --name web --replicas 2 --update-monitor 100ms --stop-signal KILL web:v1");
        Set<String> tasks = swarm.runningTasks("web");

        assertThat(hosts.get(1)
                        .skep("service update --image " + image + " web")
                        .expect(1)
                        .err())
                .contains("update paused because node host", "cannot get the image");
        assertThat(swarm.runningTasks("web")).isEqualTo(tasks);

        hosts.get(3).run("docker", "tag", "web:v2", image).expectSuccess();
        swarm.skep("service update web");

        assertThat(tasksByNode("web")).isEqualTo(Map.of("host3", 2L));
        assertThat(swarm.skep("service ps web")).doesNotContain("Rejected");
    }

    @Test
    void rollsBackToRevisionInHistory() {
        swarm.skep("service create --name web --replicas 2 --update-monitor 100ms --rollback-monitor 100ms web:v1");
        swarm.skep("service update --image web:v2 web");
        swarm.skep("service update --replicas 3 --env-add MODE=x web");
        swarm.skep("service wait web --for converged --timeout 60s");

        assertThat(swarm.skep("service history web").lines())
                .as("one line per revision, plus the header")
                .hasSize(4);
        swarm.skep("service rollback web --to 1");
        swarm.skep("service wait web --for updated --timeout 60s");
        swarm.awaitRunning("web", 2);
        assertThat(swarm.skep("service ps --filter desired-state=running --format '{{.Image}}' web")
                        .lines())
                .containsOnly("web:v1");
        assertThat(swarm.skep("service history web")).contains("rolled back to 1");

        Result timedOut = hosts.get(1).skep("service wait web --for removed --timeout 1s");
        assertThat(timedOut.status()).isEqualTo(1);
        assertThat(timedOut.err().lines()).hasSize(1);
        assertThat(hosts.get(1).skep("service rollback web --to 99").err()).contains("99");
    }

    /** The leader's daemon is killed during the update. Its containers keep running. */
    @Test
    @LongTest
    void updateContinuesAfterLeaderFailure() {
        swarm.skep("service create --name web --replicas 6 --update-parallelism 1 --update-delay 1s"
                + " --update-monitor 1s --update-order start-first --stop-signal KILL web:v1");
        swarm.awaitRunning("web", 6);
        AtomicBoolean watch = new AtomicBoolean(true);
        List<Integer> counts = Collections.synchronizedList(new ArrayList<>());
        CompletableFuture<Void> watcher = CompletableFuture.runAsync(() -> {
            while (watch.get()) {
                counts.add(swarm.countContainers("web"));
            }
        });
        VirtualHost leader;
        try {
            leader = killLeaderDuringUpdate();
        } finally {
            watch.set(false);
        }
        watcher.join();
        leader.skepd().start();
        swarm.awaitHealthy();

        // Hosts are counted separately, so a task that moves may be missed in one sample, but not in two consecutive
        // samples.
        assertThat(IntStream.range(1, counts.size()).map(i -> Math.max(counts.get(i - 1), counts.get(i))))
                .as("containers at any time: " + counts)
                .allMatch(count -> count >= 6);
        assertThat(swarm.skep("service ps --filter desired-state=running --format '{{.Image}}' web")
                        .lines())
                .hasSize(6)
                .containsOnly("web:v2");
    }

    /** @return the leader that was killed during the update */
    private VirtualHost killLeaderDuringUpdate() {
        swarm.skep("service update --detach --image web:v2 web");
        SwarmFixture.eventually(
                "the first task is updated",
                () -> swarm.skep("service ps --filter desired-state=running --format '{{.Image}}' web")
                        .contains("web:v2"));
        VirtualHost leader = swarm.leader();
        leader.skepd().kill();
        VirtualHost other =
                hosts.all().stream().filter(host -> host != leader).findFirst().orElseThrow();
        SwarmFixture.eventually(
                "the update is completed",
                () -> other.skep("service inspect --format '{{.UpdateStatus.State}}' web")
                        .out()
                        .strip()
                        .equals("completed"));
        return leader;
    }

    @Test
    void rebalancesTasksToPreviouslyDrainedNode() {
        swarm.skep("service create --update-monitor 100ms --name web --replicas 6 --stop-signal KILL web:v1");
        swarm.skep("node update --availability drain host3");
        swarm.awaitRunning("web", 6, hosts.get(3));
        swarm.skep("node update --availability active host3");
        assertThat(tasksByNode("web")).isEqualTo(Map.of("host1", 3L, "host2", 3L));

        assertThat(swarm.skep("swarm rebalance --dry-run").lines().filter(line -> line.contains("host3")))
                .hasSize(2);
        assertThat(tasksByNode("web")).hasSize(2);
        swarm.skep("swarm rebalance --max-parallel 1");
        SwarmFixture.eventually(
                "each node has two tasks",
                () -> tasksByNode("web").equals(Map.of("host1", 2L, "host2", 2L, "host3", 2L)));
        assertThat(swarm.skep("swarm rebalance --dry-run")).doesNotContain("web.");
    }

    @Test
    void backsOffRestartsOfCrashingTask() {
        swarm.skep("service create --detach --name crash --restart-delay 0s busybox false");

        SwarmFixture.eventually(
                "service ps reports a crash loop",
                () -> swarm.skep("service ps --no-trunc crash").contains("crash loop, next try in"));
        SwarmFixture.eventually(
                "service explain reports the crash loop between two attempts",
                () -> swarm.skep("service explain crash").contains("crash loop"));
        SwarmFixture.eventually(
                "the task history is limited",
                () -> swarm.skep("service ps -q crash").lines().count() <= 6);
        swarm.skep("service update --update-monitor 100ms --args 'sleep 100000' --stop-signal KILL crash");
        swarm.awaitRunning("crash", 1);
    }

    @Test
    void restartsTasksImmediatelyAfterShortHostReboot() {
        swarm.skep(
                "service create --update-monitor 100ms --name web --replicas 6 --restart-delay 10m --stop-signal KILL web:v1");
        VirtualHost host = swarm.followers().get(0);
        host.powerOff();
        host.powerOn();
        host.engine().launch();
        host.skepd().start();
        swarm.awaitHealthy();
        swarm.awaitRunning("web", 6);
    }

    @Test
    @LongTest
    void tasksAvoidANodeWhoseEngineHangs() {
        String options = " --replicas 3 --update-monitor 100ms --stop-signal KILL web:v1";
        swarm.skep("service create --name old" + options);
        Set<String> old = swarm.awaitRunning("old", 3);
        VirtualHost sick = hosts.get(3);
        sick.engine().freeze();
        try {
            swarm.skep("service create --detach --name new" + options);
            SwarmFixture.eventually(
                    "node ls names the problem",
                    () -> swarm.skep("node ls")
                            .matches("(?s).*host3 +Ready[^\n]*the docker runtime does not respond.*"));

            swarm.awaitRunning("new", 3, sick);
            assertThat(swarm.skep("service ps --no-trunc new")).contains("the node cannot start tasks");
            assertThat(swarm.runningTasks("old")).isEqualTo(old);
        } finally {
            sick.engine().thaw();
        }

        SwarmFixture.eventually(
                "the node is healthy", () -> !swarm.skep("node ls").contains("PROBLEM"));
        assertThat(swarm.countContainers("new")).isEqualTo(3);
        swarm.skep("service scale new=6");
        assertThat(tasksByNode("new")).containsKey("host3");
    }

    @Test
    void startFirstFallsBackToStopFirstIfTasksCannotFit() {
        swarm.skep(
                "service create --name web --mode global --update-order start-first --update-monitor 100ms --update-delay 1h"
                        + " --publish mode=host,published=8081,target=80 --stop-signal KILL web:v1");
        swarm.skep("service update --detach --image web:v2 web");
        SwarmFixture.eventually(
                "service explain reports the fallback",
                () -> swarm.skep("service explain web")
                        .contains("old tasks stop first where new ones fit on no other node"));
        swarm.skep("service update --detach --update-delay 0s web");
        swarm.skep("service wait web --timeout 60s");
        assertThat(swarm.skep("service ps --filter desired-state=running --format '{{.Image}}' web")
                        .lines())
                .hasSize(3)
                .containsOnly("web:v2");
    }

    @Test
    void jobsRunToCompletionAndRerunOnForcedUpdate() {
        swarm.skep("service create --name sums --mode replicated-job --replicas 5 --max-concurrent 2 busybox true");
        assertThat(swarm.skep("service ls --filter name=sums --format '{{.Replicas}}'"))
                .contains("(5/5 completed)");
        swarm.skep("service update --force sums");
        swarm.skep("service create --name survey --mode global-job busybox hostname");
        assertThat(swarm.skep("service ls --filter name=survey --format '{{.Replicas}}'"))
                .contains("(3/3 completed)");
        swarm.skep("service create --detach --name doomed --mode replicated-job --restart-max-attempts 1"
                + " --restart-delay 0s busybox false");
        SwarmFixture.eventually(
                "the job has failed twice",
                () -> swarm.skep("service ps --format '{{.CurrentState}}' doomed")
                                .lines()
                                .filter(state -> state.startsWith("Failed"))
                                .count()
                        == 2);
    }

    @Test
    @LongTest
    void createsAndDeletesOneThousandPendingServices() {
        String batch = IntStream.range(0, 1000)
                .mapToObj(i ->
                        "service create --detach --name s%d --constraint node.labels.room==yes web:v1%n".formatted(i))
                .collect(Collectors.joining());
        runWhileTheLeaderStalls(batch);

        assertThat(swarm.skep("service ls -q").lines()).hasSize(1000);
        SwarmFixture.eventually(
                "the last service reports why it is pending",
                () -> swarm.skep("service ps --no-trunc --format '{{.Error}}' s999")
                        .contains("scheduling constraints not satisfied on 3 nodes"));
        swarm.skep("service rm s0 s1 s2");
        String removal = IntStream.range(3, 1000)
                .mapToObj(i -> "service rm s%d%n".formatted(i))
                .collect(Collectors.joining());
        runWhileTheLeaderStalls(removal);
        assertThat(swarm.skep("service ls -q")).isBlank();
    }

    /** Suspends the leader during the batch until it is replaced, as can happen on an overloaded machine. */
    private void runWhileTheLeaderStalls(String batch) {
        VirtualHost leader = swarm.leader();
        List<VirtualHost> others =
                hosts.all().stream().filter(host -> host != leader).toList();
        String before = swarm.skep("service ls -q");
        CompletableFuture<Result> run = CompletableFuture.supplyAsync(
                () -> others.get(0).skepd().shell().run("source -", batch, LONG_TIMEOUT));
        SwarmFixture.eventually(
                "the batch has started",
                () -> run.isDone() || !swarm.skep("service ls -q").equals(before));
        leader.skepd().freeze();
        try {
            swarm.leader(others);
        } finally {
            leader.skepd().thaw();
        }
        run.join().expectSuccess();
        swarm.awaitHealthy();
    }

    /** The demo must work although a swarm is already using the host's default ports. */
    @Test
    @LongTest
    void quickstartDemoLeaksNoProcesses() {
        VirtualHost host = hosts.get(1);
        Result result = host.run(Distribution.sources().resolve("quickstart").toString(), "--nodes", "1");
        assertThat(result.expectSuccess()).contains("Hello from hello.", "stored in a scratch volume");
        assertThat(host.run("pgrep", "-af", "skep-sandbox|hello.pl").out()).isEmpty();
    }
}
