package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.OLD_ENGINES;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.LongTest;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.TaskContainer;
import org.skep.itests.cluster.support.TrafficGenerator;
import org.skep.itests.hosts.RemoteClient;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * A stack with two networks, a published port, health checks and a migration job on three hosts behind a router. If the machine
 * has older engines, each runs on one more host.
 */
@LongTest
class RoutedStackIT {

    private static final String STACK = """
            services:
              db:
                image: web:v1
                networks: [private]
                healthcheck: {test: wget -qO- http://127.0.0.1/, interval: 3s}
                deploy: {placement: {constraints: [node.hostname==host2]}}
              migrate:
                image: busybox
                command: wget -qO- http://db/
                networks: [front, private]
                depends_on: {db: {condition: service_healthy}}
                deploy: {mode: replicated-job, placement: {constraints: [node.hostname==host3]}, restart_policy: {condition: none}}
              web:
                image: web:v1
                networks: [front, private]
                ports: ["8080:80"]
                healthcheck: {test: wget -qO- http://db/, interval: 5s}
                depends_on: {migrate: {condition: service_completed_successfully}}
                deploy: {mode: global}
            networks:
              front: {enable_ipv6: true, ipam: {config: [{subnet: 10.1.0.0/24}]}}
              private: {internal: true, ipam: {config: [{subnet: 10.2.0.0/24}]}}
            """;

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withOldEngines();

    private static SwarmFixture swarm;
    private static RemoteClient client;

    @BeforeAll
    static void deploy() throws IOException {
        for (VirtualHost host : hosts.all()) {
            host.skepd().options("--runtime", "docker");
        }
        // Use strict reverse path filtering, which is the default on Red Hat systems.
        hosts.get(2).run("sysctl", "-w", "net.ipv4.conf.all.rp_filter=1").expectSuccess();
        client = hosts.remoteClient();
        swarm = SwarmFixture.of(
                hosts.all().subList(0, 1), hosts.all().subList(1, hosts.all().size()));
        Path file = Files.writeString(hosts.get(1).home().resolve("compose.yaml"), STACK);
        // The three services start sequentially, which can exceed the default timeout on a busy machine.
        swarm.anyManager()
                .skepd()
                .shell()
                .run("stack deploy --resolve-image never -c " + file + " shop", "", Duration.ofMinutes(5))
                .expectSuccess();
    }

    @AfterAll
    static void leave() {
        if (swarm != null) {
            swarm.leaveAndStop();
            for (VirtualHost host : hosts.all()) {
                assertThat(host.run("sh", "-c", "ip rule; ip -6 rule; ip -br link")
                                .expectSuccess())
                        .as("network leftovers on " + host)
                        .doesNotContain("5100", "skep0");
            }
        }
    }

    @Test
    void everyTaskIsReachableThroughEachHostAndSeesClientAddress() {
        client.moveTo("192.168.5.5");
        for (VirtualHost host : hosts.all()) {
            SwarmFixture.eventually(
                    "all tasks respond through " + host,
                    () -> responses(host).size() == hosts.all().size());
            assertThat(responses(host)).allMatch(answer -> answer.endsWith(" sees 192.168.5.5"));
        }
        assertThat(swarm.skep("service logs --raw shop_migrate")).startsWith("web v1 on ");
    }

    @Test
    @Requires(OLD_ENGINES)
    void oldEnginesRunTheSameTasks() {
        for (VirtualHost host : hosts.all().subList(3, hosts.all().size())) {
            assertThat(host.engine().majorVersion()).isLessThan(28);
            String task = TaskContainer.on(swarm, "shop_web", host).name();
            assertThat(swarm.skep("task exec " + task + " wget -qO- http://db/"))
                    .startsWith("web v1 on ");
            assertThat(host.engine()
                            .docker("inspect", "-f", "{{.State.Health.Status}}", task)
                            .expectSuccess())
                    .isEqualTo("healthy\n");
        }
    }

    @Test
    void realMachinesInOverlaySubnetsAreNotAffected() {
        VirtualHost host = hosts.get(2);
        TaskContainer web = TaskContainer.on(swarm, "shop_web", host);
        String gateway = web.run("sh", "-c", "ip route | awk '/^default/ {print $3}'")
                .expectSuccess()
                .strip();
        String task = web.run("sh", "-c", "ip -o -4 addr | grep -o '10\\.60\\.[0-9.]*' | head -n 1")
                .expectSuccess()
                .strip();
        String virtualIp = web.run("sh", "-c", "ping -c 1 db | grep -o '10\\.2\\.[0-9.]*' | head -n 1")
                .expectSuccess()
                .strip();

        assertThat(host.run("ip", "route").expectSuccess()).doesNotContainPattern("dev sb\\d");
        assertThat(host.run("ip", "-6", "route").expectSuccess()).doesNotContainPattern("(?m)^fd.*dev sb\\d");
        for (String address : List.of("10.60.5.5", "10.1.0.200", gateway, task, virtualIp)) {
            client.moveTo(address);
            assertThat(host.run("curl", "-sS", "-m", "10", "http://" + address + "/")
                            .expectSuccess())
                    .as("the host's request to " + address)
                    .isEqualTo("remote\n");
            client.run("busybox", "ping", "-c", "1", "-W", "10", host.address()).expectSuccess();
            SwarmFixture.eventually(
                    "all tasks respond to " + address,
                    () -> responses(host).size() == hosts.all().size());
        }
    }

    @Test
    void taskReachesRealMachinesInSubnetsOfOtherNetworks() {
        client.moveTo("10.60.5.5");
        swarm.skep(
                "service create --quiet --detach --name probe --network shop_front --constraint node.hostname==host2"
                        + " --publish mode=host,published=53,target=80 --publish mode=host,published=53,target=53,protocol=udp web:v1");
        TaskContainer probe = TaskContainer.of(swarm, "probe.1");

        assertThat(probe.run("wget", "-qO-", "http://10.60.5.5/").expectSuccess())
                .isEqualTo("remote\n");
        assertThat(probe.run("wget", "-qO-", "http://shop_web/").expectSuccess())
                .startsWith("web v1 on ");
        for (String address : List.of("127.0.0.1", probe.host().address())) {
            assertThat(probe.host()
                            .run("curl", "-sS", "-m", "10", "http://" + address + ":53/")
                            .expectSuccess())
                    .as("the host-mode port at " + address)
                    .startsWith("web v1 on ");
        }
        assertThat(client.run(
                                "curl",
                                "-sS",
                                "-m",
                                "10",
                                "http://" + probe.host().address() + ":53/")
                        .expectSuccess())
                .startsWith("web v1 on ");
        swarm.skep("service rm probe");
    }

    @Test
    void serviceWithNoTasksRefusesConnections() {
        swarm.skep("service create --detach --name empty --replicas 0 --network shop_front web:v1");
        TaskContainer web = TaskContainer.on(swarm, "shop_web", hosts.get(2));
        for (String family : List.of("-4", "-6")) {
            String request = "a=$(ping %s -c 1 empty | grep -m 1 -o '([0-9a-f.:]*)' | tr -d '()'); nc -w 3 $a 80"
                    .formatted(family);
            SwarmFixture.eventually(
                    "the connection is refused with " + family,
                    () -> web.run("sh", "-c", request).err().contains("Connection refused"));
        }
        swarm.skep("service rm empty");
    }

    @Test
    void networkCheckFindsFaultsInTasksAndRules() {
        VirtualHost host = hosts.get(3);
        String task = TaskContainer.on(swarm, "shop_web", host).name();
        String namespace = host.engine()
                .docker("inspect", "-f", "{{.NetworkSettings.SandboxKey}}", task)
                .expectSuccess()
                .strip();
        SwarmFixture.eventually("the check passes", () -> check().status() == 0);

        String route = runInNamespace(host, namespace, "ip route show default").strip();
        runInNamespace(host, namespace, "ip route del default");
        Result noRoute = check();
        runInNamespace(host, namespace, "ip route add " + route);
        assertThat(noRoute.status()).isOne();
        assertThat(noRoute.err()).contains("host3: task " + task + ": its default route uses no gateway");

        String link = runInNamespace(host, namespace, "ip -o route show 10.1.0.0/24 | cut -d' ' -f3")
                .strip();
        String mac = runInNamespace(host, namespace, "ip -br link show " + link + " | awk '{print $3}'")
                .strip();
        runInNamespace(host, namespace, "ip link set " + link + " address 02:00:00:00:00:99");
        Result wrongMac = check();
        runInNamespace(host, namespace, "ip link set " + link + " address " + mac);
        assertThat(wrongMac.err()).contains("its MAC address on network shop_front is 02:00:00:00:00:99");

        // The daemon repairs its rules automatically, possibly just before a check.
        SwarmFixture.eventually("the check reports the missing rules", () -> {
            host.run("nft", "flush", "chain", "ip", "skep", "unmark").expectSuccess();
            return check().err().contains("rules are missing from chain unmark");
        });
        host.run("nft", "delete", "table", "ip", "skep").expectSuccess();
        SwarmFixture.eventually("the check passes again", () -> check().status() == 0);
    }

    @Test
    void taskKeepsApiSocketAcrossDaemonRestart() {
        VirtualHost manager = hosts.get(1);
        swarm.skep("service create --detach --name proxy --constraint node.role==manager"
                + " --mount type=bind,source=/var/run/docker.sock,target=/var/run/docker.sock"
                + TrafficGenerator.CLIENT_TASK);
        TaskContainer proxy = TaskContainer.of(swarm, "proxy.1");

        manager.skepd().stop();
        manager.skepd().start();

        swarm.awaitHealthy();
        assertThat(proxy.run("docker", "node", "ls", "--format", "{{.Hostname}}")
                        .expectSuccess())
                .contains("host1", "host3");
        assertThat(TaskContainer.of(swarm, "proxy.1")).isEqualTo(proxy);
        swarm.skep("service rm proxy");
    }

    /** Sends one request per task. Each host balances connections in round-robin order. */
    private static Set<String> responses(VirtualHost host) {
        return IntStream.range(0, hosts.all().size())
                .mapToObj(i -> client.run("curl", "-sSf", "-m", "5", "http://" + host.address() + ":8080/cgi-bin/who"))
                .map(result -> result.expectSuccess().strip())
                .collect(Collectors.toSet());
    }

    private static Result check() {
        return swarm.anyManager().skep("network check shop_front");
    }

    private static String runInNamespace(VirtualHost host, String namespace, String line) {
        return host.run("nsenter", "--net=" + namespace, "sh", "-c", line).expectSuccess();
    }
}
