package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.DOCKERD_28;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests standalone containers, started with {@code docker run}, on attachable overlay networks. */
abstract class AttachableNetworkCases extends SharedSwarmCases {

    AttachableNetworkCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterAll
    void cleanUp() {
        for (VirtualHost host : hosts.all()) {
            docker(host, "rm --force db left right late plain stranger");
        }
        resetSwarm();
    }

    @BeforeAll
    void createNetworks() {
        swarm.skep("network create -d overlay --attachable front");
        swarm.skep("service create --name web --replicas 2 --network front web:v1");
        swarm.awaitRunning("web", 2);
        for (VirtualHost host : hosts.all()) {
            SwarmFixture.eventually(
                    "front is on " + host,
                    () -> docker(host, "network inspect front").status() == 0);
        }
    }

    private static Result docker(VirtualHost host, String arguments) {
        return host.engine().docker(arguments.split(" "));
    }

    /** Runs the Docker CLI against the host's Skep API socket. */
    private static String dockerViaSkep(VirtualHost host, String arguments) {
        return docker(host, "--host unix://" + host.state().resolve("docker.sock") + " " + arguments)
                .expectSuccess();
    }

    private static String run(VirtualHost host, String arguments) {
        return docker(host, "run " + arguments).expectSuccess().strip();
    }

    /** With Engine 28, only containers that are created through Skep's API use Skep's DNS server. */
    private static Result runThroughApi(VirtualHost host, String arguments) {
        return docker(host, "--host unix://" + host.state().resolve("docker.sock") + " run --rm " + arguments);
    }

    private static boolean canReach(VirtualHost from, String name) {
        return runThroughApi(from, "--network front busybox wget -qO- http://" + name + "/")
                .out()
                .startsWith("web v1 on ");
    }

    @Test
    void containersReachEachOtherAndServicesAcrossHosts() {
        VirtualHost one = hosts.get(1);
        VirtualHost two = hosts.get(2);
        String task = swarm.runningTasks("web").iterator().next().replaceFirst("@.*", "");
        String address = docker(two, "run --rm --network front busybox hostname -i")
                .expectSuccess()
                .strip();
        assertThat(address).startsWith("10.");
        assertThat(canReach(one, "web"))
                .as("a service is reachable immediately")
                .isTrue();

        run(one, "-d --name db --network front --network-alias sql web:v1");
        SwarmFixture.eventually(
                "the container's name resolves on the other host", () -> canReach(two, "db") && canReach(two, "sql"));
        assertThat(swarm.anyManager()
                        .skep("task exec " + task + " wget -qO- http://db/")
                        .expectSuccess())
                .startsWith("web v1 on ");
        assertThat(one.skep("info").out().contains("cannot resolve names on overlay networks"))
                .as("a warning for a container that was created directly on the engine")
                .isEqualTo(one.engine().majorVersion() >= 28);
        assertThat(swarm.skep("network inspect --verbose front")).contains("\"Name\": \"db\"");
        assertThat(dockerViaSkep(two, "network inspect --verbose front")).contains("\"Name\": \"db\"", "\"Peers\"");

        docker(one, "rm -f db").expectSuccess();
        SwarmFixture.eventually("the container's name no longer resolves", () -> !canReach(two, "db"));
    }

    @Test
    @Requires(DOCKERD_28)
    void firstLookupResolvesServiceOnSecondNetwork() {
        VirtualHost one = hosts.get(1);
        swarm.skep("network create -d overlay --attachable aa");
        SwarmFixture.eventually(
                "aa is on the host", () -> docker(one, "network inspect aa").status() == 0);
        // Older clients would select an API version that allows only one network.
        String command = "env DOCKER_API_VERSION=1.44 docker --host unix://"
                + one.state().resolve("docker.sock")
                + " run --rm --network aa --network front busybox wget -qO- http://web/";
        assertThat(one.run(command.split(" ")).expectSuccess()).startsWith("web v1 on ");
    }

    @Test
    void containersGetIpv6Addresses() {
        VirtualHost one = hosts.get(1);
        VirtualHost two = hosts.get(2);
        swarm.skep("network create -d overlay --attachable --ipv6 --subnet fd50::/64 dual");
        swarm.skep("service create --name six --mode global --network dual web:v1");
        swarm.awaitRunning("six", 2);
        run(one, "-d --name left --network dual web:v1");
        run(two, "-d --name right --network dual web:v1");
        String left = ipv6Address(one, "left");
        assertThat(left).startsWith("fd50::").isNotEqualTo(ipv6Address(two, "right"));
        assertThat(docker(two, "run --rm --network dual busybox wget -qO- http://[" + left + "]/")
                        .expectSuccess())
                .as("another container is reachable immediately")
                .startsWith("web v1 on ");
        SwarmFixture.eventually(
                "the containers' names resolve on the other host", () -> canPing(two, "left") && canPing(one, "right"));
        assertThat(swarm.skep("service ps --no-trunc --format {{.Name}}.{{.ID}} six")
                        .lines())
                .as("tasks")
                .hasSize(2)
                .allMatch(task -> canPing(one, task));
        String requestedAddress = left.replaceFirst(".$", "9");
        run(one, "-d --name late web:v1");
        dockerViaSkep(one, "network connect --ip6 " + requestedAddress + " dual late");
        assertThat(ipv6Address(one, "late")).isEqualTo(requestedAddress);
        docker(one, "restart -t 0 left").expectSuccess();
        assertThat(ipv6Address(one, "left")).isEqualTo(left);
        SwarmFixture.eventually("the restarted container is reachable", () -> canPing(two, "left"));
    }

    private static String ipv6Address(VirtualHost host, String container) {
        return docker(host, "inspect -f {{.NetworkSettings.Networks.dual.GlobalIPv6Address}} " + container)
                .expectSuccess()
                .strip();
    }

    private static boolean canPing(VirtualHost from, String name) {
        return runThroughApi(from, "--network dual busybox ping -6 -c 5 -i 0.3 -W 5 " + name)
                        .status()
                == 0;
    }

    @Test
    void dockerTopAndStatsWorkForRemoteTasks() {
        for (String task : List.of("web.1", "web.2")) {
            SwarmFixture.eventually(
                    "the task's memory usage is reported",
                    () -> Pattern.compile("web\\.\\d\\.\\w+ .* [1-9]\\S*iB / ")
                            .matcher(dockerViaSkep(hosts.get(1), "stats --no-stream " + task))
                            .find());
            assertThat(dockerViaSkep(hosts.get(1), "top " + task)).contains("CMD", "httpd");
        }
    }

    @Test
    void connectsAndDisconnectsExistingContainer() {
        VirtualHost one = hosts.get(1);
        String gateway =
                docker(one, "network inspect front").out().replaceFirst("(?s).*?\"Gateway\": \"([0-9.]+)\".*", "$1");
        run(one, "-d --name plain --dns " + gateway + " web:v1");
        one.skep("network connect --alias other front plain").expectSuccess();
        SwarmFixture.eventually("the container is reachable", () -> canReach(hosts.get(2), "other"));
        SwarmFixture.eventually(
                "the container can reach a service",
                () -> docker(one, "exec plain wget -qO- http://web/").out().startsWith("web v1 on "));
        one.skep("network disconnect front plain").expectSuccess();
        assertThat(docker(one, "inspect plain").out()).doesNotContain("\"front\"");
    }

    @Test
    void rejectsInvalidConnectAndDisconnect() {
        VirtualHost one = hosts.get(1);
        swarm.skep("network create -d overlay closed");
        run(one, "-d --name stranger web:v1");
        assertThat(one.skep("network connect closed stranger").err())
                .contains("network closed: the network is not attachable");
        assertThat(one.skep("network connect --ip 10.99.0.1 front stranger").err())
                .contains("address 10.99.0.1 on network front is outside this host's range for containers");
        String container = docker(one, "ps -q --filter label=com.docker.swarm.service.name=web")
                .out()
                .lines()
                .findFirst()
                .orElseThrow();
        assertThat(one.skep("network disconnect front " + container).err()).contains("is task web.");
    }
}
