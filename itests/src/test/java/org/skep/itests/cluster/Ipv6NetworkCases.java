package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests published ports and dual-stack overlay networks on hosts with IPv6. */
abstract class Ipv6NetworkCases extends SharedSwarmCases {

    Ipv6NetworkCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterEach
    void cleanUp() {
        swarm.removeAllServices();
    }

    @Test
    void publishedPortIsReachableAtEveryHostAddress() {
        swarm.skep("service create --name web --replicas 2 --publish 8080-8081:80 web:v1");
        for (VirtualHost host : hosts.all()) {
            SwarmFixture.eventually(
                    "both tasks respond at " + host,
                    () -> responses(address(host), 8080).size() == 2);
            assertThat(responses(address(host), 8081)).hasSize(2);
            assertThat(host.run("curl", "-sf", "-m", "5", "http://[::1]:8080/").expectSuccess())
                    .startsWith("web v1 on ");
            assertThat(host.run("curl", "-sf", "-m", "5", "http://127.0.0.1:8080/")
                            .expectSuccess())
                    .startsWith("web v1 on ");
        }
    }

    @Test
    void tasksReachEachOtherOverIpv4AndIpv6() {
        swarm.skep("network create -d overlay --ipv6 --subnet fd50::/64 dual");
        swarm.skep("service create -d --name web --replicas 2 --network dual web:v1");
        swarm.skep("service create --name client --mode global --network dual --stop-signal KILL busybox sleep 100000");
        swarm.awaitRunning("web", 2);
        swarm.awaitRunning("client", 2);

        SwarmFixture.eventually(
                "both tasks resolve", () -> resolveIpv6("tasks.web").size() == 2);
        List<String> found = resolveIpv6("web");
        assertThat(found).as("the virtual IP").singleElement();
        assertThat(resolveIpv6("tasks.web")).hasSize(2).allSatisfy(task -> {
            assertThat(execInClient("ping -6 -c 1 -W 5 " + task).expectSuccess())
                    .contains("1 packets received");
        });
        assertThat(execInClient("ping -6 -c 1 -W 5 " + found.get(0)).expectSuccess())
                .contains("1 packets received");
        SwarmFixture.eventually(
                "the virtual IP routes to all tasks",
                () -> execInClient("for i in 1 2 3 4; do wget -qO- http://[" + found.get(0) + "]/; done")
                                .out()
                                .lines()
                                .distinct()
                                .count()
                        == 2);
        assertThat(swarm.skep("network inspect dual")).contains("\"Subnet\": \"fd50::/64\"");
        swarm.skep("service rm web client");
        SwarmFixture.eventually(
                "the network is no longer in use",
                () -> swarm.anyManager().skep("network rm dual").status() == 0);
    }

    static String address(VirtualHost host) {
        return "fd77::" + host.number();
    }

    private Set<String> responses(String address, int port) {
        return IntStream.range(0, 4)
                .mapToObj(i -> hosts.runExternally(
                                new byte[0], "curl", "-sf", "-m", "5", "http://[" + address + "]:" + port + "/")
                        .out())
                .filter(answer -> !answer.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Returns the IPv6 addresses that a task resolves for the name. */
    private List<String> resolveIpv6(String name) {
        return execInClient("nslookup -type=aaaa " + name)
                .expectSuccess()
                .lines()
                .filter(line -> line.startsWith("Address") && line.contains("fd50:"))
                .map(line -> line.replaceFirst(".*?(fd50:.*)", "$1"))
                .toList();
    }

    private Result execInClient(String line) {
        String task = swarm.skep("service ps -q client").lines().findFirst().orElseThrow();
        return swarm.anyManager().skep("task exec " + task + " sh -c '" + line + "'");
    }
}
