package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.TaskContainer;
import org.skep.itests.cluster.support.TrafficGenerator;
import org.skep.itests.cluster.support.TrafficGenerator.TrafficStats;
import org.skep.itests.hosts.SkepdProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests service discovery, load balancing, and the client addresses that tasks see. */
abstract class NetworkServiceCases extends SharedSwarmCases {

    private static final int TRAFFIC_SECONDS = Integer.getInteger("skep.connections.seconds", 3);
    private static final String EXTERNAL_CLIENT_ADDRESS = "10.77.0.254";

    /** A DNS server that responds to every query with NXDOMAIN. */
    private static final String NXDOMAIN_SERVER = "$server = IO::Socket::INET->new(LocalPort => 53, Proto => 'udp');"
            + "while ($peer = recv $server, $packet, 512, 0) {"
            + " substr($packet, 2, 2) = qq(\\x81\\x83); send $server, $packet, 0, $peer }";

    private static final String SINGLE_QUERY = """
            $socket = IO::Socket::INET->new(PeerAddr => "$ARGV[0]:53", LocalPort => 5300, Proto => 'udp');
            send $socket, pack('n6 C/a x n2', 1, 0x100, 1, 0, 0, 0, $ARGV[1], 1, 1), 0;
            alarm 20;
            recv $socket, $response, 512, 0;
            print unpack('x6 n', $response)
            """;

    NetworkServiceCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterEach
    void cleanUp() {
        swarm.removeAllServices();
    }

    private List<String> publishedAddresses(int port) {
        return hosts.all().stream().map(host -> host.address() + ":" + port).toList();
    }

    @Test
    void keepsClientAddressOnEveryRoute() {
        swarm.skep("network create -d overlay net");
        swarm.skep("service create --detach --name web --replicas 3 --network net --publish 53:80 --publish 53:80/udp"
                + TrafficGenerator.SERVER_TASK);
        swarm.skep("service create --detach --name box --network net" + TrafficGenerator.CLIENT_TASK);
        TaskContainer client = TaskContainer.of(swarm, "box.1");
        TaskContainer web = TaskContainer.of(swarm, "web.1");

        for (String protocol : List.of("tcp", "udp")) {
            assertThat(TrafficGenerator.awaitResponses(hosts::externalCommand, protocol, publishedAddresses(53), 3)
                            .clientAddresses())
                    .containsExactly(EXTERNAL_CLIENT_ADDRESS);
            assertThat(TrafficGenerator.awaitResponses(client::command, protocol, List.of("web:80"), 3)
                            .clientAddresses())
                    .isEqualTo(resolve(client, "tasks.box"));
            assertThat(TrafficGenerator.awaitResponses(web::command, protocol, List.of("web:80"), 3)
                            .clientAddresses())
                    .as("a task that calls its own service, and may reach itself")
                    .containsAnyElementsOf(resolve(web, "tasks.web"));
        }
    }

    /** Resolves a name with glibc inside a container. */
    private static Set<String> resolve(TaskContainer from, String name) {
        return from.run("getent", "ahostsv4", name).lines().stream()
                .map(line -> line.split(" ")[0])
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void resolvesServiceAliasAndTaskNames() throws IOException {
        swarm.skep("network create -d overlay net");
        swarm.skep("service create --detach --name db --replicas 2 --network name=net,alias=store"
                + " --hostname db-{{.Task.Slot}}" + TrafficGenerator.CLIENT_TASK);
        swarm.skep("service create --detach --name ring --replicas 3 --network net --endpoint-mode dnsrr"
                + TrafficGenerator.CLIENT_TASK);
        swarm.skep("service create --detach --name box --network net" + TrafficGenerator.CLIENT_TASK);
        TaskContainer client = TaskContainer.of(swarm, "box.1");
        TaskContainer db = TaskContainer.of(swarm, "db.1");

        SwarmFixture.eventually(
                "all tasks are in DNS",
                () -> resolve(client, "tasks.db").size() == 2
                        && resolve(client, "ring").size() == 3);
        assertThat(resolve(client, "db")).hasSize(1).isEqualTo(resolve(client, "store"));
        assertThat(resolve(client, "tasks.store")).isEqualTo(resolve(client, "tasks.db"));
        assertThat(resolve(client, "db-1"))
                .hasSize(1)
                .isSubsetOf(resolve(client, "tasks.db"))
                .isEqualTo(resolve(client, db.name()));
        assertThat(resolve(client, "tasks.ring")).isEqualTo(resolve(client, "ring"));

        Process upstreamDns = new ProcessBuilder(
                        hosts.externalCommand(List.of("perl", "-MIO::Socket::INET", "-e", NXDOMAIN_SERVER)))
                .start();
        SwarmFixture.eventually(
                "an unknown name returns NXDOMAIN",
                () -> client.run("busybox", "nslookup", "nosuch").out().contains("NXDOMAIN"));
        assertThat(resolve(client, "nosuch")).isEmpty();
        assertThat(client.run("busybox", "nslookup", "-type=aaaa", "db").out())
                .as("an AAAA query for an IPv4-only name; musl treats NXDOMAIN as a missing name")
                .contains("127.0.0.11")
                .doesNotContain("can't find");
        upstreamDns.destroy();
    }

    @Test
    void namesResolveWithTheOptionNdots() {
        swarm.skep("network create -d overlay net");
        swarm.skep(
                "service create --detach --name box --network net --dns-option ndots:2" + TrafficGenerator.CLIENT_TASK);
        TaskContainer client = TaskContainer.of(swarm, "box.1");

        SwarmFixture.eventually("box resolves", () -> !resolve(client, "box").isEmpty());
        assertThat(client.run("busybox", "cat", "/etc/resolv.conf").out()).contains("options ndots:2");
    }

    /** While the local daemon is down, the DNS servers of other hosts respond. */
    @Test
    @LongTest
    void serviceDiscoveryWorksWhileLocalDaemonIsDown() {
        swarm.skep("network create -d overlay net");
        swarm.skep("service create --detach --name db --network net" + TrafficGenerator.CLIENT_TASK);
        swarm.skep("service create --detach --name box --network net" + TrafficGenerator.CLIENT_TASK);
        TaskContainer client = TaskContainer.of(swarm, "box.1");
        SwarmFixture.eventually("db resolves", () -> !resolve(client, "db").isEmpty());

        assertThat(queryFromFixedPort(client, "db")).isEqualTo("1");

        SkepdProcess daemon = client.host().skepd();
        withLongGracePeriod(() -> {
            for (Runnable end : List.<Runnable>of(daemon::stop, daemon::kill)) {
                end.run();
                assertThat(queryFromFixedPort(client, "db"))
                        .as("the first query, from the port of an earlier query")
                        .isEqualTo("1");
                for (int i = 0; i < 3; i++) {
                    assertThat(resolve(client, "db")).hasSize(1);
                }
                assertThat(client.run("busybox", "env", "RES_OPTIONS=use-vc", "getent", "ahostsv4", "db")
                                .status())
                        .as("a lookup over TCP")
                        .isZero();
                daemon.start();
                swarm.awaitHealthy();
                SwarmFixture.eventually(
                        "the local server listens",
                        () -> client.host().run("ss", "-Hlun").out().contains(":2353 "));
            }
        });
        assertThat(resolve(client, "db")).hasSize(1);
    }

    /** Sends one query, without a retry, to the task's DNS server. Returns the number of answers. */
    private String queryFromFixedPort(TaskContainer from, String name) {
        String server = from.host()
                .engine()
                .docker("inspect", "--format", "{{index .HostConfig.Dns 0}}", from.name())
                .expectSuccess()
                .strip();
        return from.run("perl", "-MIO::Socket::INET", "-e", SINGLE_QUERY, server, name)
                .out();
    }

    @Test
    void publishedPortsReachProgramsThatListenOnOneAddress() {
        swarm.skep("network create -d overlay --subnet 192.168.100.0/24 net");
        swarm.skep("service create --detach --name box --network net --publish 8081:81 --publish 8082:82"
                + TrafficGenerator.CLIENT_TASK);
        TaskContainer task = TaskContainer.of(swarm, "box.1");
        task.run("busybox", "sh", "-ec", """
                        mkdir /site; hostname -i >/site/index.html
                        busybox httpd -h /site -p "$(hostname -i):81"
                        busybox httpd -h /site -p "$(busybox ip route get 192.0.2.1 | sed 's/.* src //; s/ .*//'):82"
                        """).expectSuccess();

        for (String address :
                List.of(hosts.get(1).address() + ":8081", hosts.get(2).address() + ":8082")) {
            SwarmFixture.eventually(
                    address + " responds",
                    () -> hosts.runExternally(new byte[0], "curl", "-sf", "-m", "2", "http://" + address)
                            .out()
                            .startsWith("192.168.100."));
        }
    }

    @Test
    void rollingUpdateDropsNoConnections() throws IOException {
        swarm.skep(
                "service create --detach --name web --replicas 3 --publish 8080:80 --publish 8081:81 --stop-grace-period 1m"
                        + TrafficGenerator.HEALTH_CHECK + " --update-order start-first"
                        + " --update-parallelism 0 --env WARMUP=2 --env LINES=80" + TrafficGenerator.SERVER_TASK);
        swarm.awaitRunning("web", 3);
        TrafficGenerator.awaitResponses(hosts::externalCommand, "tcp", publishedAddresses(8080), 3);

        TrafficGenerator traffic = TrafficGenerator.start(hosts::externalCommand, 100, "tcp", publishedAddresses(8080));
        Process download = new ProcessBuilder(hosts.externalCommand(
                        List.of("busybox", "nc", hosts.get(2).address(), "8081")))
                .start();
        swarm.skep("service update --detach --force --update-monitor 100ms web");
        swarm.skep("service wait web --for updated --timeout 60s");
        List<String> lines = new String(download.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        TrafficStats stats = traffic.stop();

        assertThat(stats.failures()).isEmpty();
        assertThat(stats.responses().keySet())
                .as("no traffic reaches a task before it is healthy")
                .noneMatch(answer -> answer.contains(" early "));
        assertThat(stats.tasks()).as("old and new tasks").hasSizeGreaterThan(3);
        assertThat(lines)
                .as("the response of a task that was stopped during the download")
                .hasSize(81);
    }

    @Test
    void hostWithoutTaskBalancesConnectionsEvenly() {
        swarm.skep("service create --detach --name web --replicas 4 --constraint node.hostname!=host3 --publish 8080:80"
                + TrafficGenerator.SERVER_TASK);
        swarm.awaitRunning("web", 4);
        List<String> third = List.of(hosts.get(3).address() + ":8080");
        TrafficGenerator.awaitResponses(hosts::externalCommand, "tcp", third, 4);

        TrafficStats stats = TrafficGenerator.start(hosts::externalCommand, 1000, "tcp", third)
                .stopAfter(Duration.ofSeconds(TRAFFIC_SECONDS));

        assertThat(stats.failures()).isEmpty();
        Collection<Integer> counts = stats.tasks().values();
        assertThat(Collections.max(counts) - Collections.min(counts))
                .as("connections of each task: " + stats)
                .isLessThanOrEqualTo(1 + stats.total() / 100);
    }

    @Test
    void supportsCustomIngressNetwork() {
        hosts.get(1)
                .skepd()
                .shell()
                .run("network rm ingress", "y\n", SwarmFixture.TIMEOUT)
                .expectSuccess();
        swarm.skep("network create --driver overlay --ingress --subnet 10.11.0.0/16 --gateway 10.11.0.2"
                + " --opt com.docker.network.driver.mtu=1200 my-ingress");
        swarm.skep("service create --detach --name web --publish 8080:80 --publish mode=host,published=8090,target=80"
                + TrafficGenerator.SERVER_TASK);
        VirtualHost taskHost = TaskContainer.of(swarm, "web.1").host();

        assertThat(TrafficGenerator.awaitResponses(hosts::externalCommand, "tcp", publishedAddresses(8080), 1)
                        .clientAddresses())
                .containsExactly(EXTERNAL_CLIENT_ADDRESS);
        assertThat(TrafficGenerator.awaitResponses(
                                hosts::externalCommand, "tcp", List.of(taskHost.address() + ":8090"), 1)
                        .clientAddresses())
                .containsExactly(EXTERNAL_CLIENT_ADDRESS);
        for (VirtualHost host : hosts.all()) {
            if (host != taskHost) {
                assertThat(hosts.runExternally(new byte[0], "busybox", "nc", "-w", "2", host.address(), "8090")
                                .out())
                        .as("a host-mode port on a different host")
                        .isEmpty();
            }
        }
    }
}
