package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.api.testing.Requirement.TUN_DEVICE;
import static org.skep.api.testing.Requirement.WIREGUARD;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.PacketCapture;
import org.skep.itests.hosts.VirtualHosts;

/** Traffic between tasks on an encrypted network cannot be read in transit. */
@Requires({WIREGUARD, TUN_DEVICE, HAPROXY})
abstract class EncryptedNetworkCases extends SharedSwarmCases {

    EncryptedNetworkCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterAll
    void cleanUp() {
        resetSwarm();
    }

    @BeforeAll
    void createNetworks() {
        SwarmFixture.eventually(
                "both hosts have a key",
                () -> hosts.all().stream()
                        .allMatch(host ->
                                swarm.skep("node inspect " + host.name()).contains("\"PublicKey\"")));
        swarm.skep("docker network create --opt encrypted --driver overlay safe");
        swarm.skep("network create --driver overlay open");
    }

    private void createService(String name, String network, int host, String image) {
        swarm.skep(
                "service create --detach --stop-signal KILL --name %s --network %s --constraint node.hostname==host%d %s"
                        .formatted(name, network, host, image));
    }

    @Test
    void sendsNoPlaintext() {
        for (String network : List.of("safe", "open")) {
            createService(network + "-web", network, 2, "web:v1");
            createService(network + "-client", network, 1, "busybox sleep 100000");
        }
        assertThat(captureTraffic("open"))
                .as("packet capture of an unencrypted network")
                .matches("text [1-9]\\d*, 4789/udp [1-9]\\d*, 4790/udp 0");
        assertThat(captureTraffic("safe"))
                .as("packet capture of an encrypted network")
                .matches("text 0, 4789/udp 0, 4790/udp [1-9]\\d*");
        swarm.skep("service rm safe-web safe-client open-web open-client");
    }

    /** Pings a service and requests its page by name from the other host, and returns the capture's summary. */
    private String captureTraffic(String network) {
        String client = network + "-client.1";
        SwarmFixture.eventually(
                network + "-web responds",
                () -> execInTask(client, "wget -qO- http://" + network + "-web/")
                                .status()
                        == 0);
        try (PacketCapture capture = PacketCapture.start(hosts.get(2), "web v1 on ")) {
            assertThat(execInTask(client, "wget -qO- http://" + network + "-web/")
                            .expectSuccess())
                    .startsWith("web v1 on ");
            return capture.stopAndSummarize();
        }
    }

    /** The server accepts only one connection, so a reconnect would fail the test. */
    @Test
    void connectionsSurviveKeyRotationAndInterfaceLoss() {
        createService("sink", "safe", 2, "busybox sh -c 'sleep 100000 | nc -l -p 9 >/tmp/got'");
        createService(
                "source",
                "safe",
                1,
                "busybox sh -c 'while sleep 0.1; do (while sleep 0.1; do echo tick; done) | nc sink 9; done'");
        SwarmFixture.eventually("the connection is open", () -> ticks() > 0);
        List<String> before = keys();

        swarm.skep("swarm ca --rotate");

        SwarmFixture.eventually(
                "both hosts have new keys", () -> keys().stream().noneMatch(before::contains));
        awaitTicks("survives the key rotation");

        // This has the same effect as when wireguard-go exits.
        hosts.get(1).run("ip", "link", "del", "skepwg").expectSuccess();
        awaitTicks("survives the loss of the interface");
        swarm.skep("service rm sink source");
    }

    /** The download has full-size packets, which no longer fit into one packet once they are encrypted. */
    @Test
    void encryptsRoutesInARunningSwarm() {
        swarm.skep("service create --detach --name site --constraint node.hostname==host2"
                + " --route site.test:80,tls=off --publish 8080:80 web:v1");
        Set<String> tasks = swarm.awaitRunning("site", 1);
        execInTask("site.1", "head -c 3000000 /dev/zero >/www/large").expectSuccess();
        assertThat(captureRoute()).as("a new swarm").matches("text 0, 4789/udp 0, 4790/udp [1-9]\\d*");
        swarm.skep("swarm update --encrypt-ingress=false");
        SwarmFixture.eventually(
                "the route is unencrypted", () -> !captureRoute().startsWith("text 0"));
        assertThat(captureRoute()).matches("text [1-9]\\d*, 4789/udp [1-9]\\d*, 4790/udp \\d+");
        CompletableFuture<Result> download =
                CompletableFuture.supplyAsync(() -> curl(":8080/large", "--limit-rate", "300k", "-o/dev/null"));

        swarm.skep("swarm update --encrypt-ingress");
        swarm.skep("docker swarm update --task-history-limit 4");
        SwarmFixture.eventually(
                "the route is encrypted", () -> captureRoute().matches("text 0, 4789/udp 0, 4790/udp [1-9]\\d*"));
        download.join().expectSuccess();
        List<String> fragments = countFragments();
        String largeHeader = "-HPadding: " + "x".repeat(4000);
        curl("/large", largeHeader, "-o/dev/null").expectSuccess();
        curl(":8080/large", largeHeader, "-o/dev/null").expectSuccess();

        assertThat(countFragments()).isEqualTo(fragments);
        assertThat(swarm.runningTasks("site")).isEqualTo(tasks);
        swarm.skep("service rm site");
    }

    private Result curl(String path, String... options) {
        List<String> command =
                new ArrayList<>(List.of("curl", "-sSf", "--noproxy", "*", "--max-time", "50", "-HHost: site.test"));
        command.add("http://" + hosts.get(1).address() + path);
        command.addAll(List.of(options));
        return hosts.runExternally(new byte[0], command.toArray(String[]::new));
    }

    private List<String> countFragments() {
        return hosts.all().stream()
                .map(host -> host.run("sh", "-c", "nstat -asz IpFragCreates | awk '/Frag/ { print $2 }'")
                        .expectSuccess())
                .toList();
    }

    private String captureRoute() {
        try (PacketCapture capture = PacketCapture.start(hosts.get(2), "web v1 on ")) {
            SwarmFixture.eventually("the route responds", () -> curl("/").status() == 0);
            return capture.stopAndSummarize();
        }
    }

    private List<String> keys() {
        return hosts.all().stream()
                .map(host -> host.run("wg", "show", "skepwg", "public-key").expectSuccess())
                .toList();
    }

    private void awaitTicks(String description) {
        int ticksSoFar = ticks();
        SwarmFixture.eventually("the connection " + description, () -> ticks() > ticksSoFar + 10);
    }

    private int ticks() {
        Result received = execInTask("sink.1", "wc -l /tmp/got");
        return received.status() == 0 ? Integer.parseInt(received.out().split(" ")[0]) : 0;
    }

    private Result execInTask(String task, String line) {
        return swarm.anyManager().skep("task exec " + task + " sh -c '" + line + "'");
    }
}
