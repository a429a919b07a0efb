package org.skep.itests.bench;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.skep.itests.cluster.support.FaultySite;
import org.skep.itests.cluster.support.MovingDatabase;
import org.skep.itests.cluster.support.RebootingHosts;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;
import org.skep.itests.peer.SwarmMode;

/**
 * {@code itests/bench/run maintenance}: reboots three managers and a worker under load, with {@code node reboot} and
 * with a script for swarm mode. Prints {@code label|Skep|unit|peer} for each result.
 */
public final class MaintenanceBench {

    private static final int RATE_PER_HOST = 50;
    private static final int PEER_PORT = 8080;

    private final VirtualHosts hosts;

    /** @param downtime the seconds during which the service had no running container */
    private record Result(double seconds, double downtime, LoadReport traffic) {}

    private MaintenanceBench(VirtualHosts hosts) {
        this.hosts = hosts;
    }

    public static void main(String[] arguments) throws IOException {
        VirtualHosts hosts = VirtualHosts.of(4).withEngines();
        hosts.start("maintenance");
        boolean done = false;
        try {
            MaintenanceBench bench = new MaintenanceBench(hosts);
            Result skep = bench.measureSkep();
            Result peer = bench.measureSwarmMode();
            boolean counted = peer.traffic().requests() > 0;
            print("reboot of four hosts|%.0f|s|%.0f", skep.seconds(), peer.seconds());
            print("time without a container of the service|%.1f|s|%.1f", skep.downtime(), peer.downtime());
            print(
                    "requests|%d||%s",
                    skep.traffic().requests(), counted ? peer.traffic().requests() : "");
            print(
                    "of which failed|%d||%s",
                    skep.traffic().failures().size(),
                    counted ? peer.traffic().failures().size() : "");
            done = true;
        } finally {
            hosts.close(!done);
        }
    }

    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }

    private Result measureSkep() throws IOException {
        hosts.all().forEach(RebootingHosts::configure);
        SwarmFixture swarm = SwarmFixture.of(hosts.all().subList(0, 3), List.of(hosts.get(4)));
        Result result;
        try (MovingDatabase database = new MovingDatabase(hosts, swarm)) {
            FaultySite.createRouted(swarm, "");
            MultiHostBench.await(
                    () -> swarm.skep("doctor --format {{.Severity}}").lines().noneMatch("error"::equals));
            print("doctor|%.1f|s|", MultiHostBench.timeUntil(() -> swarm.skep("doctor"), () -> true));
            RebootingHosts reboots = new RebootingHosts(hosts, 80, RATE_PER_HOST);
            Instant start = Instant.now();
            swarm.skep("node reboot --all --force --detach");
            for (int i = 0; i < hosts.all().size(); i++) {
                reboots.reboot(reboots.awaitRequest());
            }
            swarm.skep("node reboot");
            result = result(start, reboots);
            print("acknowledged database rows, none of them lost|%d||", database.assertIntact());
        }
        swarm.leaveAndStop();
        return result;
    }

    /** The usual script: drain, wait for the service, reboot, wait for the node, activate. */
    private Result measureSwarmMode() {
        SwarmMode docker = new SwarmMode();
        docker.init(hosts.get(1));
        hosts.all().subList(1, 4).forEach(host -> docker.join(host, hosts.get(1), host.number() < 4));
        List<String> create = new ArrayList<>(List.of("create", "--detach", "--name", "web", "--no-resolve-image"));
        // Without IPVS in the kernel, swarm mode has no routing mesh.
        boolean hasMesh = docker.supportsLoadBalancing();
        create.addAll(hasMesh ? List.of("--publish", PEER_PORT + ":80") : List.of());
        create.addAll(FaultySite.START_FIRST);
        docker.runServiceCommand(hosts.get(1), create.toArray(String[]::new));
        MultiHostBench.await(() -> docker.running(hosts.get(1), "web").size() == 1);
        RebootingHosts reboots = new RebootingHosts(hosts, PEER_PORT, hasMesh ? RATE_PER_HOST : 0);
        Instant start = Instant.now();
        for (VirtualHost host : hosts.all()) {
            VirtualHost via = hosts.get(host.number() == 1 ? 2 : 1);
            setAvailability(docker, via, host, "drain");
            MultiHostBench.await(() -> docker.running(via, "web").size() == 1
                    && host.engine().docker("ps", "-q").out().isEmpty());
            reboots.reboot(host, host.engine()::stop, () -> {});
            MultiHostBench.await(() -> host.engine()
                            .docker("info", "--format", "{{.Swarm.LocalNodeState}}")
                            .out()
                            .contains("active")
                    && docker.isReady(via, host)
                    && (host.number() == 4 || docker.isReachable(via, host)));
            setAvailability(docker, via, host, "active");
        }
        return result(start, reboots);
    }

    private static void setAvailability(SwarmMode docker, VirtualHost via, VirtualHost node, String availability) {
        MultiHostBench.await(() ->
                docker.run(via, List.of("node", "update", "--availability", availability, node.name()))
                                .status()
                        == 0);
    }

    private Result result(Instant start, RebootingHosts reboots) {
        Instant end = Instant.now();
        LoadReport traffic = reboots.stop();
        Instant coveredUntil = start;
        Duration downtime = Duration.ZERO;
        for (String lifetime : containerLifetimes()) {
            Instant started = Instant.parse(lifetime.split(" ")[0]);
            Instant finished = Instant.parse(lifetime.split(" ")[1]);
            if (started.isAfter(coveredUntil)) {
                downtime = downtime.plus(Duration.between(coveredUntil, started));
            }
            coveredUntil = Collections.max(List.of(coveredUntil, finished.isBefore(started) ? end : finished));
        }
        return new Result(Duration.between(start, end).toMillis() / 1e3, downtime.toMillis() / 1e3, traffic);
    }

    /** Returns the start and the end of each container of the service, oldest first. The task history keeps them. */
    private List<String> containerLifetimes() {
        return hosts.all().stream()
                .flatMap(host -> host.engine().docker("ps", "-aq", "--filter", "name=web.").lines().stream()
                        .map(id -> host.engine()
                                .docker("inspect", "--format", "{{.State.StartedAt}} {{.State.FinishedAt}}", id)
                                .expectSuccess()
                                .strip()))
                .sorted()
                .toList();
    }
}
