package org.skep.itests.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;
import org.skep.itests.peer.OrchestratorDriver;
import org.skep.itests.peer.ParallelSessions;

/**
 * Measures node joins, role changes and node failures on four hosts: three managers, and one worker that is temporarily
 * promoted.
 */
public final class ClusterBench extends MultiHostBench {

    private final int rounds;
    private final Duration idleTime;

    private ClusterBench(OrchestratorDriver orchestrator, VirtualHosts hosts, boolean quick, Duration idleTime) {
        super(orchestrator, hosts, quick);
        this.rounds = quick ? 1 : 5;
        this.idleTime = idleTime;
    }

    /** The first argument is the number of idle seconds before the measurement of idle nodes. */
    public static void main(String[] arguments) {
        Duration idleTime = Duration.ofSeconds(Long.parseLong(arguments[0]));
        run((orchestrator, hosts, quick) -> new ClusterBench(orchestrator, hosts, quick, idleTime), 4, arguments);
    }

    @Override
    void measure() {
        VirtualHost first = hosts.get(1);
        VirtualHost fourth = hosts.get(4);
        step("the joins", () -> measureJoins(first, fourth));
        orchestrator.join(hosts.get(2), first, true);
        orchestrator.join(hosts.get(3), first, true);
        orchestrator.join(fourth, first, false);
        await(() -> orchestrator.isReachable(first, hosts.get(2)) && orchestrator.isReachable(first, hosts.get(3)));
        await(() -> orchestrator.isReady(first, fourth));
        step("the writes", () -> measureWrites(first));
        step("the replicas", () -> measureReplicas(first));
        step("the rolling update", () -> measureUpdate(first));
        step("the idle measurement", this::measureIdle);
        step("the worker failure", () -> measureWorkerFailure(first, fourth));
        step("the leader failure", this::measureLeaderFailure);
        // A failed promotion in swarm mode leaves a partial manager, which would change the other results.
        step("the promotions", () -> measurePromotions(first, fourth));
    }

    private void measureJoins(VirtualHost first, VirtualHost node) {
        List<Double> workers = new ArrayList<>();
        List<Double> managers = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            workers.add(
                    timeUntil(() -> orchestrator.join(node, first, false), () -> orchestrator.isReady(first, node)));
            orchestrator.leave(node);
            await(() -> !orchestrator.isReady(first, node));
            orchestrator.removeNode(first, node);
            managers.add(timeUntil(
                    () -> orchestrator.join(node, first, true),
                    () -> orchestrator.isReady(first, node) && orchestrator.isReachable(first, node)));
            orchestrator.demote(first, node);
            await(() -> !orchestrator.isManager(first, node));
            orchestrator.leave(node);
            await(() -> !orchestrator.isReady(first, node));
            orchestrator.removeNode(first, node);
        }
        recordResult("join a worker, until ready", "s", median(workers));
        recordResult("join a manager, until reachable", "s", median(managers));
    }

    private void measurePromotions(VirtualHost first, VirtualHost node) {
        List<Double> promotions = new ArrayList<>();
        for (int round = 0; round < rounds * 3; round++) {
            promotions.add(
                    timeUntil(() -> orchestrator.promote(first, node), () -> orchestrator.isReachable(first, node)));
            orchestrator.demote(first, node);
            await(() -> !orchestrator.isManager(first, node));
        }
        recordResult("promote until reachable", "s", median(promotions));
        recordResult(
                "promote until reachable, the slowest",
                "s",
                promotions.stream().max(Double::compare).orElseThrow());
    }

    /** Cold nodes have done 160 writes before the measurement, and warm nodes about 5,000. */
    private void measureWrites(VirtualHost first) {
        orchestrator.writeMany(first, "first", 16, 10);
        recordResult("small writes, three managers, sequential, cold", "/s", writeRate(first, "cold", 1, 50));
        recordResult("small writes, three managers, 16 concurrent", "/s", writeRate(first, "many", 16, 300));
        recordResult("small writes, three managers, sequential, warm", "/s", writeRate(first, "warm", 1, 300));
    }

    private double writeRate(VirtualHost manager, String prefix, int sessions, int each) {
        return sessions * each / timeUntil(() -> orchestrator.writeMany(manager, prefix, sessions, each), () -> true);
    }

    private void measureReplicas(VirtualHost first) {
        double[] cold = workerTicks();
        recordResult("30 replicas over four hosts, until all run, cold", "s", timeReplicas(first, "cold"));
        recordCpuRatio("cold", cold);
        double[] warm = workerTicks();
        recordMedian(
                "30 replicas over four hosts, until all run, warm",
                rounds,
                round -> timeReplicas(first, "thirty" + round));
        recordCpuRatio("warm", warm);
        recordMedian("30 containers over four engines, without an orchestrator", rounds, _ -> timeEngines());
    }

    /** Sends all requests of each engine at once. */
    private double timeEngines() {
        String curl =
                "curl -fsS --no-progress-meter --parallel --parallel-immediate --unix-socket /var/run/docker.sock";
        String script = """
                %1$s --json '{"Image": "busybox", "Cmd": ["sleep", "100000"]}' "http://x/containers/create?name=c[1-$0]"
                %1$s -X POST "http://x/containers/c[1-$0]/start"
                """.formatted(curl);
        double seconds = timeUntil(
                () -> ParallelSessions.run(
                        4,
                        index -> hosts.get(index + 1)
                                .run("sh", "-ec", script, index < 2 ? "8" : "7")
                                .expectSuccess()),
                () -> true);
        hosts.all()
                .forEach(host ->
                        host.run("sh", "-c", "docker rm -f $(docker ps -q)").expectSuccess());
        return seconds;
    }

    /** Returns the CPU time of the worker's orchestrator, and that of its engine. */
    private double[] workerTicks() {
        VirtualHost worker = hosts.get(4);
        return new double[] {
            mean(List.of(worker), ClusterBench::cpuTicks),
            cpuTicks(worker.engine().pid())
        };
    }

    private void recordCpuRatio(String phase, double[] before) {
        double[] now = workerTicks();
        recordResult(
                "worker's CPU to start and remove them, " + phase,
                "of dockerd's",
                (now[0] - before[0]) / (now[1] - before[1]));
    }

    private void measureUpdate(VirtualHost manager) {
        orchestrator.createService(manager, "ten", 10);
        awaitRunning(manager, "ten", 10);
        recordMedian("a rolling update of ten replicas, until all run", rounds, round -> {
            List<String> old = orchestrator.runningTasks(manager, "ten");
            return timeUntil(
                    () -> orchestrator.runServiceCommand(manager, "update", "--detach", "--force", "ten"),
                    () -> orchestrator.runningTasks(manager, "ten").stream()
                                    .filter(task -> !old.contains(task))
                                    .count()
                            == 10);
        });
        orchestrator.removeService(manager, "ten");
        awaitNoContainers();
    }

    private double timeReplicas(VirtualHost manager, String service) {
        double seconds = timeUntil(
                () -> orchestrator.createService(manager, service, 30),
                () -> orchestrator.running(manager, service).size() == 30);
        orchestrator.removeService(manager, service);
        awaitNoContainers();
        return seconds;
    }

    private void measureIdle() {
        // Meanwhile, the managers write store.db, the JIT compiler ends its work, and unused threads end.
        pause(idleTime);
        Map<String, List<VirtualHost>> roles =
                new TreeMap<>(Map.of("manager", hosts.all().subList(0, 3), "worker", List.of(hosts.get(4))));
        Map<String, Double> ticks = new HashMap<>();
        roles.forEach((role, members) -> ticks.put(role, mean(members, ClusterBench::cpuTicks)));
        long seconds = idleTime.toSeconds() / 5;
        pause(Duration.ofSeconds(seconds));
        roles.forEach((role, members) -> {
            double used = mean(members, ClusterBench::cpuTicks) - ticks.get(role);
            recordResult("CPU per idle " + role, "% of a core", used / TICKS_PER_SECOND / seconds * 100);
            recordResult("memory per idle " + role, "MiB", mean(members, pid -> status(pid, "VmRSS")) / 1024);
            recordResult(
                    "memory per idle " + role + " with its engine",
                    "MiB",
                    members.stream().mapToLong(this::kibWithEngine).average().orElseThrow() / 1024);
            recordResult("threads per idle " + role, "", mean(members, pid -> status(pid, "Threads")));
        });
    }

    private long kibWithEngine(VirtualHost host) {
        return Stream.concat(
                        orchestrator.processes(host).stream(),
                        Stream.of(host.engine().pid()))
                .distinct()
                .mapToLong(pid -> status(pid, "VmRSS"))
                .sum();
    }

    /** Adds up the processes of each host, and returns the mean of the hosts. */
    private double mean(List<VirtualHost> members, ToLongFunction<Long> ofProcess) {
        return members.stream()
                .mapToLong(host -> orchestrator.processes(host).stream()
                        .mapToLong(ofProcess)
                        .sum())
                .average()
                .orElseThrow();
    }

    private void measureWorkerFailure(VirtualHost first, VirtualHost worker) {
        List<Double> moves = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            String service = "worker" + round;
            orchestrator.createService(first, service, 12);
            awaitRunning(first, service, 12);
            moves.add(timeUntil(worker::powerOff, () -> isRescheduled(first, service, worker)));
            restoreHost(worker, first);
            orchestrator.removeService(first, service);
        }
        recordResult("worker lost, until its tasks run elsewhere", "s", median(moves));
    }

    private boolean isRescheduled(VirtualHost manager, String service, VirtualHost lost) {
        List<String> tasks = orchestrator.running(manager, service);
        return tasks.size() == 12 && !tasks.contains(lost.name());
    }

    private void measureLeaderFailure() {
        List<Double> writes = new ArrayList<>();
        List<Double> moves = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            List<VirtualHost> managers = hosts.all().subList(0, 3);
            VirtualHost leader = managers.stream()
                    .filter(host -> orchestrator.isLeader(host, host))
                    .findFirst()
                    .orElseThrow();
            VirtualHost survivor =
                    managers.stream().filter(host -> host != leader).findFirst().orElseThrow();
            String service = "leader" + round;
            orchestrator.createService(survivor, service, 12);
            awaitRunning(survivor, service, 12);
            int number = round;
            long begin = System.nanoTime();
            leader.powerOff();
            int[] attempt = {0};
            await(() -> orchestrator.write(survivor, "after" + number + "-" + attempt[0]++));
            writes.add((System.nanoTime() - begin) / 1e9);
            await(() -> isRescheduled(survivor, service, leader));
            moves.add((System.nanoTime() - begin) / 1e9);
            restoreHost(leader, survivor);
            await(() -> orchestrator.isReachable(survivor, leader));
            orchestrator.removeService(survivor, service);
        }
        recordResult("leader lost, until the next write", "s", median(writes));
        recordResult("leader lost, until its tasks run elsewhere", "s", median(moves));
    }

    private static long status(long pid, String field) {
        return read("/proc/" + pid + "/status")
                .lines()
                .filter(line -> line.startsWith(field + ":"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }

    private static long cpuTicks(long pid) {
        String stat = read("/proc/" + pid + "/stat");
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
    }
}
