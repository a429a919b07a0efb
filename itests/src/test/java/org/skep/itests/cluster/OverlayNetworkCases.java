package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.TrafficGenerator;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests DNS names, virtual IPs and published ports of overlay networks, from containers and from external clients. */
abstract class OverlayNetworkCases extends SharedSwarmCases {

    /** Sends five datagrams per second from one source port until it receives a response. */
    private static final String STEADY_SENDER =
            "alarm 60; $to = IO::Socket::INET->new(PeerAddr => shift, Proto => 'udp');"
                    + "do { send $to, 'x', 0; select undef, undef, undef, 0.2 } until defined recv $to, $answer, 512, MSG_DONTWAIT;"
                    + "print $answer";

    OverlayNetworkCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterEach
    void cleanUp() {
        swarm.removeAllServices();
    }

    /** Follows the steps of the swarm mode tutorials, with the same commands. */
    @Test
    void serviceRespondsByNameAndViaRoutingMesh() {
        swarm.skep("docker network create --driver overlay --subnet 192.168.100.0/24 self-network");
        swarm.skep("docker service create --replicas 3 --network self-network --publish 80:80"
                + " --name nginx_service web:v1");
        swarm.skep("docker service create --name test --network self-network --stop-signal KILL busybox sleep 100000");
        swarm.awaitRunning("nginx_service", 3);
        swarm.awaitRunning("test", 1);

        assertThat(execInTask("test.1", "ping -c 2 nginx_service")).contains("192.168.100.", "2 packets received");
        assertThat(execInTask("test.1", "nslookup tasks.nginx_service").split("192\\.168\\.100\\.", -1).length - 1)
                .as("addresses of tasks")
                .isGreaterThanOrEqualTo(3);
        SwarmFixture.eventually(
                "the virtual IP routes to all tasks",
                () -> respondersSeenFromTask().size() == 3);

        for (VirtualHost host : hosts.all()) {
            SwarmFixture.eventually(
                    "all tasks respond at " + host,
                    () -> responses(host.address(), 6).size() == 3);
            assertThat(host.run("curl", "-sf", "-m", "5", "http://127.0.0.1/").expectSuccess())
                    .startsWith("web v1 on ");
            assertThat(hosts.runExternally(
                                    new byte[0], "curl", "-sf", "-m", "5", "http://" + host.address() + "/cgi-bin/who")
                            .expectSuccess())
                    .as("the client address that a task sees")
                    .endsWith("sees 10.77.0.254\n");
        }

        swarm.skep("docker service scale nginx_service=1");
        swarm.awaitRunning("nginx_service", 1);
        for (VirtualHost host : hosts.all()) {
            assertThat(responses(host.address(), 4)).hasSize(1);
        }
    }

    @Test
    void overlayNetworksAreIsolated() {
        swarm.skep("network create -d overlay front");
        swarm.skep("network create -d overlay back");
        swarm.skep("service create --update-monitor 100ms --name db --network back web:v1");
        swarm.skep(
                "service create -d --name web --network front --network back --stop-signal KILL busybox sleep 100000");
        swarm.skep("service create --name stranger --network front --stop-signal KILL busybox sleep 100000");
        swarm.awaitRunning("db", 1);
        swarm.awaitRunning("web", 1);
        swarm.awaitRunning("stranger", 1);

        SwarmFixture.eventually(
                "web reaches db",
                () -> tryExecInTask("web.1", "wget -qO- http://db/").out().startsWith("web v1"));
        String address = execInTask("web.1", "nslookup db")
                .lines()
                .filter(line -> line.matches("Address.* 10\\..*"))
                .reduce((first, last) -> last)
                .orElseThrow()
                .replaceAll(".*?(10\\.[0-9.]+).*", "$1");
        execInTask("stranger.1", "nslookup web");
        assertThat(tryExecInTask("stranger.1", "nslookup db").status()).isNotZero();
        assertThat(tryExecInTask("stranger.1", "timeout 2 wget -qO- http://" + address + "/")
                        .out())
                .isEmpty();
    }

    /** By the time the port is published, a conntrack entry already directs the flow to the host itself. */
    @Test
    void existingUdpFlowReachesNewlyPublishedService() throws IOException {
        swarm.skep("service create --update-monitor 100ms --name first --publish 515:80/udp"
                + TrafficGenerator.SERVER_TASK);
        VirtualHost host = hosts.get(1);
        Process sender = new ProcessBuilder(hosts.externalCommand(
                        List.of("perl", "-MIO::Socket::INET", "-e", STEADY_SENDER, host.address() + ":514")))
                .start();
        SwarmFixture.eventually(
                "conntrack has an entry for the sender",
                () -> host.run("conntrack", "-L", "-p", "udp").out().contains(" dport=514 "));

        swarm.skep(
                "service create --update-monitor 100ms --name log --publish 514:80/udp" + TrafficGenerator.SERVER_TASK);
        assertThat(new String(sender.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .startsWith("log.1.");
    }

    private Result httpGet(String url) {
        return hosts.runExternally(new byte[0], "curl", "-sf", "-m", "5", url);
    }

    private Set<String> responses(String address, int requests) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < requests; i++) {
            all.add(httpGet("http://" + address + "/").expectSuccess());
        }
        return new TreeSet<>(all);
    }

    private Set<String> respondersSeenFromTask() {
        return execInTask("test.1", "for i in 1 2 3 4 5 6; do wget -qO- http://nginx_service/; done")
                .lines()
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private String execInTask(String task, String line) {
        return tryExecInTask(task, line).expectSuccess();
    }

    private Result tryExecInTask(String task, String line) {
        return swarm.anyManager().skep("task exec " + task + " sh -c '" + line + "'");
    }
}
