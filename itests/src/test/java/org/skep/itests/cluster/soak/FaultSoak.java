package org.skep.itests.cluster.soak;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.skep.itests.cluster.soak.FaultReport.RoundResult;
import org.skep.itests.cluster.soak.FaultReport.Severity;
import org.skep.itests.cluster.support.ConfigWriters;
import org.skep.itests.cluster.support.LinearizabilityChecker;
import org.skep.itests.cluster.support.RegisterClients;
import org.skep.itests.cluster.support.RegisterOperation;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * {@code itests/bench/run faults}: injects a series of faults into three managers and two workers while clients read
 * and write. The arguments are the duration in minutes and the seed. Prints progress as it runs. Exits with status 1 if
 * a write is lost, the history is not linearizable, the swarm does not recover, or a goal is missed.
 */
public final class FaultSoak {

    private static final int REPLICAS = 10;
    private static final String COMMAND = "sleep 90008";

    /** Leaves some CPU time for daemons that are starting. */
    private static final Duration REQUEST_INTERVAL = Duration.ofMillis(100);

    private final VirtualHosts hosts;
    private final SwarmFixture swarm;
    private final FaultPlan plan;
    private final long seed;
    private final FaultReport report = new FaultReport();

    private FaultSoak(VirtualHosts hosts, long seed) {
        this.hosts = hosts;
        this.seed = seed;
        plan = new FaultPlan(seed);
        hosts.all().forEach(host -> host.skepd().setClockOffset(Duration.ZERO));
        swarm = SwarmFixture.of(hosts.all().subList(0, 3), hosts.all().subList(3, 5));
        swarm.skep("service create --detach --name steady --replicas " + REPLICAS + " any " + COMMAND);
    }

    public static void main(String[] arguments) {
        Duration time = Duration.ofMinutes(Long.parseLong(arguments[0]));
        VirtualHosts hosts = VirtualHosts.of(5).withDisks(128);
        hosts.start("faults");
        boolean passed = false;
        try {
            passed = new FaultSoak(hosts, Long.parseLong(arguments[1])).run(time);
        } finally {
            hosts.close(!passed);
        }
        System.exit(passed ? 0 : 1);
    }

    private boolean run(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        boolean passed = true;
        for (int round = 1; passed && System.nanoTime() < end; round++) {
            passed = runRound("round" + round);
        }
        report.print(seed);
        return passed && report.isWithinGoals();
    }

    /** Runs one round of faults. Returns whether the swarm recovered and all responses were correct. */
    private boolean runRound(String round) {
        hosts.resetDiagnostics();
        List<VirtualHost> ranks = new ArrayList<>(List.of(swarm.leader()));
        hosts.all().stream().filter(host -> host != ranks.get(0)).forEach(ranks::add);
        Duration duration = plan.nextDuration();
        List<InjectedFault> faults = plan.next(ranks);
        String description =
                "%s: %s for %.1f s, leader %s".formatted(round, faults, duration.toMillis() / 1e3, ranks.get(0));
        try {
            RoundResult result = injectFaults(round, faults, duration);
            report.add(result);
            System.err.printf(
                    "%s; %d ms without a write. So far %s%n",
                    description, result.longestWriteGap().toMillis(), report);
            if (!result.isWithinGoals()) {
                hosts.collectDiagnostics("seed " + seed + ", " + description + ": " + result);
            }
            return result.lost() == 0;
        } catch (AssertionError | RuntimeException e) {
            System.err.print(hosts.collectDiagnostics("seed " + seed + ", " + description + ":\n" + e.getMessage()));
            return false;
        }
    }

    private RoundResult injectFaults(String round, List<InjectedFault> faults, Duration duration) {
        Set<String> before = awaitSteady();
        try (ConfigWriters writers = new ConfigWriters(round, swarm.managers(), REQUEST_INTERVAL);
                RegisterClients clients = new RegisterClients(round, swarm, REQUEST_INTERVAL, seed)) {
            writers.awaitProgress();
            faults.forEach(InjectedFault::inject);
            sleep(duration);
            faults.forEach(InjectedFault::repair);
            hosts.all().forEach(host -> host.skepd().awaitReady());
            swarm.awaitHealthy();
            writers.awaitProgress();
            writers.stop();
            clients.stop();

            List<RegisterOperation> history = clients.history();
            LinearizabilityChecker.findViolation(history).ifPresent(FaultSoak::failNotLinearizable);
            Set<String> after = swarm.runningTasks("steady");
            RoundResult result = new RoundResult(
                    severity(faults),
                    faults.size(),
                    history.size(),
                    writers.count(),
                    countLostWrites(writers.acknowledged()),
                    (int) before.stream()
                            .filter(task -> !after.contains(task) && isHealthy(task, faults))
                            .count(),
                    writers.longestGap());
            cleanUp(round);
            return result;
        }
    }

    /** Waits until the reported task states are accurate. A restarted host may not have reported its dead tasks yet. */
    private Set<String> awaitSteady() {
        return SwarmFixture.awaitValue(
                        "all tasks run",
                        () -> Optional.of(swarm.runningTasks("steady"))
                                .filter(tasks -> tasks.size() == REPLICAS)
                                .filter(tasks -> hosts.all().stream()
                                        .allMatch(host -> SwarmFixture.countProcesses(host, COMMAND)
                                                == tasks.stream()
                                                        .filter(task -> task.endsWith("@" + host.name()))
                                                        .count())))
                .orElseThrow();
    }

    private static void failNotLinearizable(List<RegisterOperation> operations) {
        throw new AssertionError(operations.stream()
                .map(RegisterOperation::toString)
                .collect(Collectors.joining("\n", "these operations are not linearizable:\n", "")));
    }

    private Severity severity(List<InjectedFault> faults) {
        if (faults.size() == 1) {
            return Severity.ONE;
        }
        boolean managers = faults.stream().allMatch(i -> swarm.managers().contains(i.host()));
        return managers ? Severity.TWO_MANAGERS : Severity.TWO;
    }

    private boolean isHealthy(String task, List<InjectedFault> faults) {
        VirtualHost host = swarm.host(task.substring(task.indexOf('@') + 1));
        return faults.stream().noneMatch(incident -> incident.affects(host));
    }

    /** Counts and prints the acknowledged configs that are missing. */
    private int countLostWrites(Map<String, String> acknowledged) {
        SwarmFixture.awaitSameState(swarm.managers());
        Map<String, String> lost = new TreeMap<>(acknowledged);
        SwarmFixture.table(swarm.anyManager(), "config ls", "Name", "ID")
                .forEach(row -> lost.remove(row.get(0), row.get(1)));
        if (!lost.isEmpty()) {
            System.err.println("Acknowledged and lost: " + lost);
        }
        return lost.size();
    }

    /** Removes the objects that a round has created. */
    private void cleanUp(String round) {
        for (String kind : List.of("config", "service")) {
            List<String> names = SwarmFixture.table(swarm.anyManager(), kind + " ls", "Name").stream()
                    .map(row -> row.get(0))
                    .filter(name -> name.startsWith(round + "-"))
                    .toList();
            swarm.skep(kind + " rm " + String.join(" ", names));
        }
    }

    private static void sleep(Duration time) {
        try {
            TimeUnit.MILLISECONDS.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
