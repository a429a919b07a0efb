package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.LongTest;
import org.skep.itests.bench.agents.SimulatedWorkers;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Tests more tasks than this machine can run, on many networks. One host is real, and the other nodes are simulated.
 */
@LongTest
class ManyTasksIT {

    private static final int NETWORKS = 10;
    private static final int REPLICAS = 50;
    private static final Pattern TARGET = Pattern.compile("\\d+ : (10\\.[0-9.]+)");

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(1).withEngines();

    @Test
    void hostRoutesToFiveHundredTasksOnTenNetworks() {
        VirtualHost host = hosts.get(1);
        host.skepd().options("--runtime", "docker");
        SwarmFixture swarm = SwarmFixture.of(hosts.all(), List.of());
        String all =
                IntStream.range(0, NETWORKS).mapToObj(i -> " --network n" + i).collect(Collectors.joining());
        String[] simulatedWorkers = {
            "127.0.0.1:2377", swarm.skep("swarm ca"), swarm.token("worker"), "5", "" + NETWORKS * REPLICAS
        };
        try (BackgroundProcess neighbours = BackgroundProcess.start(
                host.command(BackgroundProcess.javaCommand(SimulatedWorkers.class, simulatedWorkers)))) {
            neighbours.readLine();
            for (int i = 0; i < NETWORKS; i++) {
                swarm.skep("network create -d overlay n" + i);
                swarm.skep("service create --detach --name s%1$d --network n%1$d --replicas %2$d".formatted(i, REPLICAS)
                        + " --constraint node.role==worker busybox sleep 1000");
            }
            swarm.skep("service create --name real --constraint node.role==manager" + all
                    + " --stop-signal KILL busybox sleep 1000");
            neighbours.readLine();

            SwarmFixture.eventually(
                    "the host routes to all tasks", () -> backends(host).size() == NETWORKS * REPLICAS);
            for (int i = 0; i < NETWORKS; i++) {
                assertThat(swarm.skep("task exec real.1 ping -c 1 -w 5 s" + i)).contains("1 packets received");
            }
            host.skep("swarm leave --force").expectSuccess();
        }
    }

    /** Returns the load balancer's backend addresses on this host, for services with {@link #REPLICAS} replicas. */
    private static Set<String> backends(VirtualHost host) {
        return host.run("nft", "list", "table", "ip", "skep").lines().stream()
                .filter(rule -> rule.contains(" mod " + REPLICAS + " "))
                .flatMap(rule -> TARGET.matcher(rule).results())
                .map(target -> target.group(1))
                .collect(Collectors.toSet());
    }
}
