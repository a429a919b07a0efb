package org.skep.itests.bench.agents;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Connects many simulated workers to real managers, which have their Raft logs on disk and use mutual TLS. Prints
 * {@code label|Skep|unit|} for each result.
 */
public final class AgentsBench {

    private static final Duration TIMEOUT = Duration.ofMinutes(20);
    private static final int SERVICES = 100;
    private static final String SNAPSHOT_DONE = "Took a snapshot";
    private static final String ELECTED = "This manager is the swarm's leader";

    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final Progress progress = new Progress();
    private final Path distribution;
    private final Path work;
    private final int workers;
    private final int tasks;
    private int services;

    private AgentsBench(Path distribution, Path work, int workers, int tasks) {
        this.distribution = distribution;
        this.work = work;
        this.workers = workers;
        this.tasks = tasks;
    }

    /**
     * @param arguments {@code scale} or {@code failover}, the distribution's directory, an empty directory, the number
     *     of workers, and the number of tasks
     */
    public static void main(String[] arguments) throws Exception {
        AgentsBench bench = new AgentsBench(
                Path.of(arguments[1]),
                Files.createDirectories(Path.of(arguments[2])),
                Integer.parseInt(arguments[3]),
                Integer.parseInt(arguments[4]));
        try {
            if (arguments[0].equals("scale")) {
                bench.measureScale();
            } else {
                bench.measureFailover();
            }
        } finally {
            bench.scheduler.shutdownNow();
        }
    }

    private void measureScale() throws Exception {
        try (BenchManager manager = new BenchManager(distribution, work, 1);
                WorkerJoiner joiner = initSwarm(manager)) {
            // The settings that the manual recommends for a swarm of this size.
            manager.skep("swarm update --task-history-limit 0 --dispatcher-heartbeat 60s");
            long emptyHeap = manager.liveHeapBytes();
            List<SimulatedAgent> agents = join(manager, joiner);
            long heapWithoutTasks = manager.liveHeapBytes();
            printResult("heap per worker", (heapWithoutTasks - emptyHeap) / (double) workers, "bytes");
            double seconds = measureStart(manager, SERVICES / 10, heapWithoutTasks);
            seconds += measureStart(manager, SERVICES - SERVICES / 10, heapWithoutTasks);
            printResult("until all " + tasks + " tasks run", seconds, "s");
            printResult("sessions lost meanwhile", progress.lostSessions(), "");
            printResult("peak resident memory", manager.peakResidentMebibytes(), "MiB");
            measureSnapshot(manager);
            measureRestart(manager);
            agents.forEach(SimulatedAgent::close);
        }
    }

    private void measureFailover() throws Exception {
        try (BenchManager leader = new BenchManager(distribution, work, 1);
                BenchManager second = new BenchManager(distribution, work, 2);
                BenchManager third = new BenchManager(distribution, work, 3);
                WorkerJoiner joiner = initSwarm(leader)) {
            for (BenchManager follower : List.of(second, third)) {
                follower.start();
                follower.skep(
                        "swarm join --availability drain --token %1$s --listen-addr %2$s --advertise-addr %2$s %3$s"
                                .formatted(
                                        leader.skep("swarm join-token -q manager"),
                                        follower.address(),
                                        leader.address()));
            }
            List<SimulatedAgent> agents = join(leader, joiner);
            createServices(leader, SERVICES);
            if (!leader.skep("node inspect --format {{.ManagerStatus.Leader}} self")
                    .equals("true")) {
                throw new IllegalStateException("the leader changed before the measurement");
            }
            int taskChanges = progress.taskChanges();
            long sessions = progress.openedSessions();
            long begin = System.nanoTime();
            leader.kill();
            progress.awaitConnected(workers, sessions + workers, TIMEOUT);
            printResult("from the leader's failure until " + workers + " workers reconnect", secondsSince(begin), "s");
            requireNoReplacements(second, taskChanges, "after the leader's failure");
            agents.forEach(SimulatedAgent::close);
        }
    }

    private static WorkerJoiner initSwarm(BenchManager manager) throws Exception {
        manager.start();
        manager.skep("swarm init --availability drain --listen-addr %1$s --advertise-addr %1$s"
                .formatted(manager.address()));
        return new WorkerJoiner(
                manager.address(), manager.skep("swarm ca"), manager.skep("swarm join-token -q worker"));
    }

    /** Also starts a service with a published port, so that every worker has routes to receive. */
    private List<SimulatedAgent> join(BenchManager manager, WorkerJoiner joiner) throws Exception {
        long begin = System.nanoTime();
        List<SimulatedAgent> agents = SimulatedWorkers.join(joiner, workers, scheduler, progress);
        printResult(workers + " workers join", workers / secondsSince(begin), "/s");
        manager.skep(
                "service create -d --no-resolve-image --name web --replicas 10 --publish 18080:80 busybox sleep 1000");
        progress.awaitRunning(10, TIMEOUT);
        return agents;
    }

    private void createServices(BenchManager manager, int count) throws Exception {
        int replicas = tasks / SERVICES;
        int expected = progress.running() + count * replicas;
        for (int i = 0; i < count; i++) {
            manager.skep("service create -d --no-resolve-image --name s%d --replicas %d busybox sleep 1000"
                    .formatted(services++, replicas));
        }
        progress.awaitRunning(expected, TIMEOUT);
    }

    /** @return the seconds until the tasks of the new services run */
    private double measureStart(BenchManager manager, int count, long heapWithoutTasks) throws Exception {
        int added = count * (tasks / SERVICES);
        int total = (services + count) * (tasks / SERVICES);
        String stage = "up to " + total + " tasks: ";
        double cpu = manager.cpuSeconds();
        long written = manager.writtenBytes();
        LatencySampler lists = new LatencySampler(manager, 5_000, run -> "service ls");
        LatencySampler writes = sampleWrites(manager, "start" + total, 500);
        long begin = System.nanoTime();
        createServices(manager, count);
        double seconds = secondsSince(begin);
        printResult(stage + "start rate", added / seconds, "/s");
        printResult(stage + "manager CPU time per task", (manager.cpuSeconds() - cpu) / added * 1e6, "µs");
        printResult(stage + "disk writes per task", (manager.writtenBytes() - written) / (double) added, "bytes");
        printResult(stage + "service ls", lists.stop());
        printResult(stage + "small write", writes.stop());
        printResult(stage + "heap per task", (manager.liveHeapBytes() - heapWithoutTasks) / (double) total, "bytes");
        return seconds;
    }

    private static LatencySampler sampleWrites(BenchManager manager, String label, long pauseMillis) {
        return new LatencySampler(manager, pauseMillis, run -> "volume create " + label + "-" + run);
    }

    private void measureSnapshot(BenchManager manager) throws Exception {
        long snapshots = manager.countLogLines(SNAPSHOT_DONE);
        LatencySampler writes = sampleWrites(manager, "snapshot", 50);
        long begin = System.nanoTime();
        manager.skep("swarm update --snapshot-interval 1");
        manager.skep("swarm update --snapshot-interval 10000");
        manager.awaitLogLines(SNAPSHOT_DONE, snapshots + 1);
        printResult("snapshot", secondsSince(begin), "s");
        printResult("small write during the snapshot", writes.stop());
    }

    private void measureRestart(BenchManager manager) throws Exception {
        int taskChanges = progress.taskChanges();
        long sessions = progress.openedSessions();
        long elections = manager.countLogLines(ELECTED);
        manager.stop();
        long begin = System.nanoTime();
        manager.start();
        manager.awaitLogLines(ELECTED, elections + 1);
        manager.skep("volume create restarted");
        printResult("restart, until the first write", secondsSince(begin), "s");
        progress.awaitConnected(workers, sessions + workers, TIMEOUT);
        printResult("restart, until all workers reconnect", secondsSince(begin), "s");
        requireNoReplacements(manager, taskChanges, "after the restart");
        printResult("peak resident memory after the restart", manager.peakResidentMebibytes(), "MiB");
    }

    /** Observes the swarm for ten seconds. */
    private void requireNoReplacements(BenchManager manager, int taskChanges, String when) throws Exception {
        TimeUnit.SECONDS.sleep(10);
        manager.skep("service ls");
        int changes = progress.taskChanges() - taskChanges;
        printResult("tasks stopped or started " + when, changes, "");
        if (changes > 0) {
            throw new IllegalStateException("tasks were replaced " + when);
        }
    }

    private static double secondsSince(long begin) {
        return (System.nanoTime() - begin) / 1e9;
    }

    private static void printResult(String label, LatencySampler.Result latency) {
        printResult(label + ", median", latency.medianSeconds(), "s");
        printResult(label + ", longest", latency.maxSeconds(), "s");
    }

    private static void printResult(String label, double value, String unit) {
        System.err.printf(Locale.ROOT, "%s: %.2f %s%n", label, value, unit);
        System.out.printf(Locale.ROOT, value < 10 ? "%s|%.2f|%s|%n" : "%s|%.0f|%s|%n", label, value, unit);
    }
}
