package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.TaskContainer;
import org.skep.itests.cluster.support.TrafficGenerator;
import org.skep.itests.cluster.support.TrafficGenerator.TrafficStats;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests service traffic while daemons, engines, hosts and links fail. */
abstract class NetworkFailureCases extends SharedSwarmCases {

    NetworkFailureCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    /** Deploys a service with one task per host, and a client task on each host. */
    private void deployServices() {
        swarm.skep("network create -d overlay --subnet 192.168.100.0/24 net");
        swarm.skep("service create --detach --name web --replicas 3 --network net --publish 8080:80"
                + TrafficGenerator.HEALTH_CHECK + TrafficGenerator.SERVER_TASK);
        swarm.skep("service create --detach --name box --mode global --network net --hostname box-{{.Node.Hostname}}"
                + TrafficGenerator.CLIENT_TASK);
        awaitService(3);
    }

    /**
     * Waits until this many tasks respond without failures, both by service name on every host and at every published
     * address.
     */
    private void awaitService(int tasks) {
        for (VirtualHost host : hosts.all()) {
            awaitResponses(host, tasks);
        }
        TrafficGenerator.awaitResponses(hosts::externalCommand, "tcp", publishedAddresses(), tasks);
    }

    /** Looks up the client container on each attempt, because a restarted host may still report its old container. */
    private void awaitResponses(VirtualHost from, int tasks) {
        TrafficGenerator.awaitResponses(command -> clientTask(from).command(command), "tcp", List.of("web:80"), tasks);
    }

    private TaskContainer clientTask(VirtualHost host) {
        return TaskContainer.on(swarm, "box", host);
    }

    private List<String> publishedAddresses() {
        return hosts.all().stream().map(host -> host.address() + ":8080").toList();
    }

    @AfterEach
    void cleanUp() {
        resetSwarm();
    }

    @Test
    void daemonRestartsAndLeaderFailureDropNoConnections() {
        deployServices();
        List<String> earlierReports = downNodeReports();
        TrafficGenerator outside = TrafficGenerator.start(hosts::externalCommand, 50, "tcp", publishedAddresses());
        TrafficGenerator inside =
                TrafficGenerator.start(clientTask(hosts.get(2))::command, 50, "tcp", List.of("web:80"));
        withLongGracePeriod(() -> {
            VirtualHost leader = swarm.leader();
            leader.skepd().kill();
            swarm.leader();
            leader.skepd().start();
            swarm.awaitHealthy();
            VirtualHost follower = swarm.followers().get(0);
            follower.skepd().stop();
            follower.skepd().start();
            swarm.awaitHealthy();
        });

        // The tasks of a node that was marked down are replaced, which would explain a failure.
        List<String> reports = downNodeReports().stream()
                .filter(line -> !earlierReports.contains(line))
                .toList();
        reports.forEach(System.out::println);
        assertThat(outside.stop().failures())
                .as("nodes marked down: %s", reports)
                .isEmpty();
        assertThat(inside.stop().failures())
                .as("nodes marked down: %s", reports)
                .isEmpty();
    }

    /** Returns the log lines in which a leader has marked a node as down. */
    private List<String> downNodeReports() {
        return hosts.all().stream()
                .flatMap(host -> host.skepd().log().lines())
                .filter(line -> line.matches(".*Node \\w+ is down"))
                .toList();
    }

    /** The node receives its task's shutdown while the kernel still has the rules that include the task. */
    @Test
    @LongTest
    void daemonThatReturnsAfterItWasMarkedDownDropsNoConnections() {
        deployServices();
        List<String> earlierReports = downNodeReports();
        VirtualHost leader = swarm.leader();
        VirtualHost away = swarm.followers().get(0);
        assertThat(swarm.runningTasks("web")).anyMatch(task -> task.endsWith("@" + away.name()));
        TrafficGenerator traffic = TrafficGenerator.start(hosts::externalCommand, 50, "tcp", publishedAddresses());

        away.skepd().kill();
        SwarmFixture.eventually(
                away + " is down", () -> SwarmFixture.status(leader, away).equals("Down"));
        swarm.awaitRunning("web", 3, away);
        away.skepd().start();
        swarm.awaitHealthy();
        SwarmFixture.eventually("the replaced task has stopped", () -> swarm.countContainers("web") == 3);

        assertThat(traffic.stop().failures()).isEmpty();
        assertThat(downNodeReports()).hasSizeGreaterThan(earlierReports.size());
        assertThat(away.skepd().log()).doesNotContain("has not removed the task from its load balancers");
    }

    @Test
    @LongTest
    void serviceNameResolvesDuringScalingUpdateAndHostLoss() {
        deployServices();
        VirtualHost lost = swarm.followers().get(0);
        VirtualHost clientHost = swarm.leader();
        TrafficGenerator updateTraffic =
                TrafficGenerator.start(clientTask(clientHost)::command, 50, "tcp", List.of("web:80"));
        swarm.skep("service scale --detach web=5");
        swarm.awaitRunning("web", 5);
        swarm.skep("service update --detach --env-add MODE=new --update-order start-first --update-parallelism 2"
                + " --update-monitor 100ms web");
        swarm.skep("service wait web --for updated --timeout 60s");
        assertThat(updateTraffic.stop().failures()).isEmpty();

        TrafficGenerator failoverTraffic =
                TrafficGenerator.start(clientTask(clientHost)::command, 50, "tcp", List.of("web:80"));
        lost.powerOff();
        swarm.awaitRunning("web", 5, lost);
        awaitResponses(clientHost, 5);
        TrafficStats tally = failoverTraffic.stop();
        assertThat(tally.failures()).as("failed DNS lookups").noneMatch(line -> line.contains("hostname"));

        hosts.restoreAll();
        swarm.awaitHealthy();
        awaitService(5);
        SwarmFixture.eventually("no task runs twice", () -> swarm.countContainers("web") == 5);
    }

    @Test
    void tasksAreReachableAgainAfterEngineRestart() {
        deployServices();
        VirtualHost host = swarm.followers().get(0);
        host.engine().restart();
        swarm.awaitHealthy();
        swarm.awaitRunning("web", 3);
        swarm.awaitRunning("box", 3);
        awaitService(3);
    }

    @Test
    @LongTest
    void servicesRestartInDependencyOrderAfterTotalPowerFailure() {
        VirtualHost manager = hosts.get(1);
        manager.skepd()
                .shell()
                .run("secret create key -", "hunter2", SwarmFixture.TIMEOUT)
                .expectSuccess();
        swarm.skep("network create -d overlay net");
        // With a second replica, shop could reach that replica's old address until the replica's host has reconnected.
        swarm.skep("service create --detach --name db --replicas 1 --network net --publish 8080:80"
                + " --health-cmd 'wget -qO- http://localhost/' --health-interval 500ms --health-retries 20 web:v1");
        swarm.skep("service create --detach --name shop --replicas 3 --depends-on db:healthy --network net"
                + " --secret key --stop-signal KILL busybox sh -c 'wget -qO- http://db/ && sleep 100000'");
        Set<String> before = swarm.awaitRunning("shop", 3);

        hosts.all().parallelStream().forEach(VirtualHost::powerOff);
        hosts.all().forEach(VirtualHost::powerOn);
        hosts.all().forEach(host -> host.engine().launch());
        hosts.all().forEach(host -> host.engine().awaitReady());
        hosts.all().forEach(host -> host.skepd().launch());
        hosts.all().forEach(host -> host.skepd().awaitReady());

        swarm.awaitHealthy();
        SwarmFixture.eventually("three replacement tasks run", () -> {
            Set<String> now = swarm.runningTasks("shop");
            return now.size() == 3 && Collections.disjoint(now, before);
        });
        assertThat(swarm.skep("service ps --no-trunc shop db"))
                .as("no task started before db was reachable")
                .doesNotContain("non-zero exit (1)");
        assertThat(swarm.skep("task exec shop.1 cat /run/secrets/key")).isEqualTo("hunter2");
        for (VirtualHost host : hosts.all()) {
            SwarmFixture.eventually(
                    "db responds at " + host,
                    () -> hosts.runExternally(
                                            new byte[0],
                                            "curl",
                                            "-sf",
                                            "-m",
                                            "5",
                                            "http://" + host.address() + ":8080/")
                                    .status()
                            == 0);
        }
        swarm.skep("service rm shop");
        swarm.skep("secret rm key");
    }

    @Test
    void partitionedNodeKeepsServingAndLeavesNoStaleRoutes() throws IOException {
        deployServices();
        Set<String> clientTasks = swarm.runningTasks("box");
        VirtualHost isolated = hosts.get(3);
        TaskContainer isolatedClient = clientTask(isolated);
        TaskContainer web = TaskContainer.on(swarm, "web", isolated);
        Process connection =
                new ProcessBuilder(isolatedClient.command(List.of("busybox", "nc", web.name(), "81"))).start();
        BufferedReader lines =
                new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8));
        assertThat(lines.readLine()).contains(" sees 192.168.100.");

        hosts.partition(List.of(isolated));
        swarm.awaitRunning("web", 3, isolated);
        for (int i = 0; i < 10; i++) {
            assertThat(lines.readLine()).endsWith(" goes on");
        }
        TrafficGenerator.awaitResponses(isolatedClient::command, "tcp", List.of(web.name() + ":80"), 1);
        awaitResponses(hosts.get(1), 3);

        hosts.heal();
        swarm.awaitHealthy();
        awaitService(3);
        assertThat(swarm.runningTasks("box"))
                .as("tasks of the global service keep running")
                .isEqualTo(clientTasks);
        connection.destroy();
    }
}
