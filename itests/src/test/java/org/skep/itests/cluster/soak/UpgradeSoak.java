package org.skep.itests.cluster.soak;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.skep.itests.Distribution;
import org.skep.itests.cluster.support.ConfigWriters;
import org.skep.itests.cluster.support.ReleaseUpgrade;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.TrafficGenerator;
import org.skep.itests.hosts.VirtualHosts;

/**
 * {@code itests/bench/run releases}: upgrades a swarm from an earlier release, whose directory is the argument, with
 * one rollback. Prints {@code label|Skep|unit|} for each result. Exits with status 1 if a request or a task was lost,
 * and throws if a write was lost.
 */
public final class UpgradeSoak {

    private final VirtualHosts hosts;
    private final ReleaseUpgrade release;
    private final SwarmFixture swarm;

    private UpgradeSoak(VirtualHosts hosts, Distribution earlier) {
        this.hosts = hosts;
        release = new ReleaseUpgrade(hosts.all(), earlier);
        swarm = release.swarm();
    }

    public static void main(String[] arguments) {
        VirtualHosts hosts = VirtualHosts.of(5);
        hosts.start("releases");
        boolean passed = false;
        try {
            passed = new UpgradeSoak(hosts, new Distribution(Path.of(arguments[0]))).run();
        } finally {
            hosts.close(!passed);
        }
        System.exit(passed ? 0 : 1);
    }

    private boolean run() {
        swarm.skep("service create --detach --name web --mode global --publish mode=host,published=8080,target=80"
                + TrafficGenerator.PROCESS_SERVER_TASK);
        Set<String> before = swarm.awaitRunning("web", 5);
        List<String> targets =
                hosts.all().stream().map(host -> host.address() + ":8080").toList();
        TrafficGenerator.awaitResponses(hosts::externalCommand, "tcp", targets, 5);
        TrafficGenerator traffic = TrafficGenerator.start(hosts::externalCommand, 50, "tcp", targets);
        try (ConfigWriters writers = new ConfigWriters("release", swarm.managers(), Duration.ofMillis(50))) {
            release.upgradeHalfwayAndRollBack();
            writers.awaitProgress();
            release.upgrade();
            writers.awaitProgress();
            writers.stop();
            swarm.assertNoWritesLost(writers.acknowledged());
            print("writes acknowledged during the rollback and the upgrade", writers.count(), "");
            print("longest time without a write", writers.longestGap().toMillis() / 1e3, "s");
        }
        TrafficGenerator.TrafficStats stats = traffic.stop();
        stats.failures().forEach(System.err::println);
        Set<String> after = swarm.runningTasks("web");
        long replaced = before.stream().filter(task -> !after.contains(task)).count();
        print("requests during the upgrade", stats.total(), "");
        print("of which failed", stats.failures().size(), "");
        print("tasks replaced", replaced, "");
        return stats.failures().isEmpty() && replaced == 0;
    }

    private static void print(String label, Number value, String unit) {
        System.out.println(label + "|" + value + "|" + unit + "|");
    }
}
