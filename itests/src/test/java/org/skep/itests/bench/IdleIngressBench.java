package org.skep.itests.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.itests.Distribution;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Compares idle hosts with those of the previous release, which has no counters, access log and history. Each version
 * has a swarm of a manager and a worker, with one route and two tasks on each host. Both swarms are measured at the
 * same time.
 */
public final class IdleIngressBench {

    private IdleIngressBench() {}

    /** @param arguments the directory of the previous release, and {@code --quick} or {@code --full} */
    public static void main(String[] arguments) {
        VirtualHosts hosts = VirtualHosts.of(4).withEngines();
        hosts.start("idle-ingress");
        boolean done = false;
        try {
            hosts.all().forEach(host -> host.skepd().options("--runtime", "docker"));
            hosts.all().subList(2, 4).forEach(host -> host.skepd().useVersion(new Distribution(Path.of(arguments[0]))));
            deploy(hosts.get(1), hosts.get(2));
            deploy(hosts.get(3), hosts.get(4));
            measure(hosts.all(), Duration.ofSeconds(arguments[1].equals("--quick") ? 30 : 120));
            done = true;
        } finally {
            hosts.close(!done);
        }
    }

    private static void deploy(VirtualHost manager, VirtualHost worker) {
        SwarmFixture swarm = SwarmFixture.of(List.of(manager), List.of(worker));
        swarm.skep("service create --detach --name web --replicas 4 --route idle.test:80,tls=off web:v1");
        swarm.awaitRunning("web", 4);
        for (VirtualHost host : List.of(manager, worker)) {
            MultiHostBench.await(
                    () -> host.run("curl", "-sf", "--noproxy", "*", "-HHost: idle.test", "http://127.0.0.1")
                                    .status()
                            == 0);
        }
    }

    private static void measure(List<VirtualHost> hosts, Duration time) {
        MultiHostBench.pause(time);
        List<Double> before = hosts.stream().map(IdleIngressBench::cpuSeconds).toList();
        MultiHostBench.pause(time);
        double[] cpu = IntStream.range(0, hosts.size())
                .mapToDouble(i -> 100 * (cpuSeconds(hosts.get(i)) - before.get(i)) / time.toSeconds())
                .toArray();
        for (int i = 0; i < 2; i++) {
            System.out.printf(
                    Locale.ROOT,
                    "idle %1$s: memory|%2$.0f|MiB|%nidle %1$s: memory of the previous release|%3$.0f|MiB|%n"
                            + "idle %1$s: CPU|%4$.2f|%%|%nidle %1$s: CPU of the previous release|%5$.2f|%%|%n",
                    i == 0 ? "manager" : "worker",
                    memoryMib(hosts.get(i)),
                    memoryMib(hosts.get(i + 2)),
                    cpu[i],
                    cpu[i + 2]);
        }
    }

    /** Includes the engine, which measures the tasks for the history. */
    private static double cpuSeconds(VirtualHost host) {
        String ticks = "for p in $(pgrep 'java|haproxy|dockerd|containerd'); do cut -d' ' -f14,15 /proc/$p/stat; done";
        return sum(host.run("sh", "-c", ticks).expectSuccess()) / MultiHostBench.TICKS_PER_SECOND;
    }

    /** Omits the shared pages of files, which depend on whether a version has class-data archives. */
    private static double memoryMib(VirtualHost host) {
        String kib = "for p in $(pgrep 'java|haproxy'); do awk '/^RssAnon/ { print $2 }' /proc/$p/status; done";
        return sum(host.run("sh", "-c", kib).expectSuccess()) / 1024;
    }

    private static double sum(String numbers) {
        return Stream.of(numbers.strip().split("\\s+"))
                .mapToDouble(Double::parseDouble)
                .sum();
    }
}
