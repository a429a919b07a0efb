package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.ConfigWriters;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests node promotion and demotion. */
abstract class RoleCases extends SharedSwarmCases {

    private static final int ROUNDS = Integer.getInteger("skep.promotions", 3);

    RoleCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @BeforeAll
    void joinWorker() {
        requireWorker(hosts.get(4));
    }

    @AfterEach
    void restoreRoles() {
        hosts.restoreAll();
        VirtualHost manager = SwarmFixture.awaitValue(
                        "a manager",
                        () -> hosts.all().stream()
                                .filter(host -> SwarmFixture.leader(host).isPresent())
                                .findFirst())
                .orElseThrow();
        for (VirtualHost host : hosts.all()) {
            boolean shouldBeManager = swarm.managers().contains(host);
            if (SwarmFixture.managerStatus(manager, host).isEmpty() == shouldBeManager) {
                SwarmFixture.eventually(
                        host + " has its original role",
                        () -> manager.skep("node " + (shouldBeManager ? "promote " : "demote ") + host)
                                        .status()
                                == 0);
            }
        }
        swarm.awaitHealthy();
    }

    @Test
    void promotesAndDemotesRepeatedlyUnderLoad() {
        VirtualHost node = hosts.get(4);
        swarm.skep("service create -d --name steady --replicas 4 any sleep 90005");
        Set<String> before = swarm.awaitRunning("steady", 4);
        LongSummaryStatistics promotions = new LongSummaryStatistics();
        // The interval leaves some CPU time for the managers.
        try (ConfigWriters writers =
                new ConfigWriters("roles", List.of(hosts.get(1), hosts.get(2)), Duration.ofMillis(50))) {
            for (int round = 0; round < ROUNDS; round++) {
                long begin = System.nanoTime();
                swarm.skep("node promote " + node);
                SwarmFixture.eventually(
                        node + " is reachable",
                        () -> SwarmFixture.managerStatus(hosts.get(1), node).equals("Reachable"));
                promotions.accept((System.nanoTime() - begin) / 1_000_000);
                swarm.skep("node demote " + node);
                SwarmFixture.eventually(
                        node + " is a worker",
                        () -> SwarmFixture.managerStatus(hosts.get(1), node).isEmpty());
            }
            writers.awaitProgress();
        }
        System.out.printf(
                "promoted %d times: %d to %d ms, %.0f on average%n",
                ROUNDS, promotions.getMin(), promotions.getMax(), promotions.getAverage());

        swarm.awaitHealthy();
        assertThat(swarm.awaitRunning("steady", 4)).isEqualTo(before);
        SwarmFixture.awaitSameState(swarm.managers());
        swarm.skep("service rm steady");
    }

    @Test
    void demotesAndPromotesLeader() {
        VirtualHost leader = swarm.leader();
        List<VirtualHost> others = swarm.followers();

        others.get(0).skep("node demote " + leader).expectSuccess();
        assertThat(leader.skep("node ls").expect(1).err()).contains("not a swarm manager");
        SwarmFixture.eventually(
                leader + " is a worker",
                () -> swarm.leader(others) != leader
                        && SwarmFixture.managerStatus(others.get(0), leader).isEmpty()
                        && SwarmFixture.status(others.get(0), leader).equals("Ready"));

        others.get(0).skep("node promote " + leader).expectSuccess();
        swarm.awaitHealthy();
        SwarmFixture.awaitSameState(swarm.managers());
    }

    @Test
    void nodeCanLeaveAsSoonAsItsDemotionReturns() {
        assertLeavesAfter(swarm.followers().get(0), "node demote %s", swarm.leader());
        assertLeavesAfter(swarm.followers().get(0), "node update --role worker %s", swarm.leader());
        VirtualHost follower = swarm.followers().get(0);
        assertLeavesAfter(follower, "node demote self", follower);
    }

    private void assertLeavesAfter(VirtualHost via, String command, VirtualHost node) {
        VirtualHost other = swarm.managers().stream()
                .filter(host -> host != node)
                .findFirst()
                .orElseThrow();
        Result demoted = via.skep(command.formatted(node));
        demoted.expectSuccess();
        node.skep("swarm leave").expectSuccess();
        assertThat(demoted.err()).doesNotContain("requires a manager");

        other.skep("node rm --force " + node).expectSuccess();
        SwarmFixture.join(node, other, "manager");
        swarm.awaitHealthy();
    }

    @Test
    void failedPromotionReportsTheCauseOfTheNode() {
        VirtualHost node = hosts.get(4);
        String listen = "$s = IO::Socket::INET->new(LocalPort => 2377, Listen => 1, ReuseAddr => 1) or die; <STDIN>";
        try (BackgroundProcess listener =
                BackgroundProcess.start(node.command(List.of("perl", "-MIO::Socket::INET", "-e", listen)))) {
            SwarmFixture.eventually(
                    "the port is in use", () -> node.run("ss", "-ltn").out().contains(":2377 "));

            assertThat(swarm.anyManager().skep("node promote host4").expect(1).err())
                    .contains("cannot promote node host4: port 2377 is in use", "node demote host4");
            assertThat(swarm.skep("swarm status")).containsPattern("host4: .*port 2377 is in use");
        }
        swarm.skep("node update --role manager host4");
        assertThat(SwarmFixture.managerStatus(swarm.anyManager(), node)).isEqualTo("Reachable");
    }

    @Test
    void rejectsChangesThatWouldLoseQuorum() {
        VirtualHost leader = swarm.leader();
        VirtualHost lost = swarm.followers().get(0);
        VirtualHost remaining = swarm.followers().get(1);
        lost.powerOff();
        SwarmFixture.eventually(
                "the lost manager is unreachable",
                () -> SwarmFixture.managerStatus(leader, lost).equals("Unreachable"));

        assertRejected(leader, "node demote " + remaining, "2 are needed");
        assertRejected(leader, "node rm --force " + remaining, remaining.name());
        Result demoted = leader.skep("node demote " + lost);
        assertThat(demoted.expectSuccess()).contains("demoted in the swarm");
        assertThat(demoted.err()).contains("warning: node " + lost + " cannot be reached");

        lost.powerOn();
        lost.skepd().start();
        SwarmFixture.eventually(
                lost + " has become a worker", () -> lost.skep("info").out().contains("Is Manager: false"));
    }

    @Test
    void rejectsInvalidNodeCommandsWithOneLineError() {
        VirtualHost host = swarm.leader();
        assertRejected(host, "node promote nobody", "nobody");
        assertRejected(host, "node rm nobody", "nobody");
        assertRejected(host, "node rm " + hosts.get(4), "host4");
        assertRejected(host, "node update --role king " + hosts.get(4), "king");
        assertRejected(host, "swarm leave", "--force");
        assertRejected(host, "swarm init", "swarm");
        assertRejected(hosts.get(4), "swarm join --token x " + hosts.get(1).address(), "swarm");
        assertRejected(hosts.get(4), "node promote host4", "manager");
    }

    private void assertRejected(VirtualHost host, String command, String expectedText) {
        List<List<String>> before = roles();
        Result result = host.skep(command);
        assertThat(result.status()).as(command + ": " + result.out()).isIn(1, 2);
        assertThat(result.err()).as(command).containsIgnoringCase(expectedText);
        assertThat(result.err().lines()).as(command).hasSizeLessThanOrEqualTo(2);
        assertThat(result.err()).doesNotContain("Exception");
        assertThat(roles()).as(command).isEqualTo(before);
    }

    /** Returns only the roles, because reachability may change during a test. */
    private List<List<String>> roles() {
        return SwarmFixture.table(swarm.anyManager(), "node ls", "Hostname", "ManagerStatus").stream()
                .map(row -> List.of(row.get(0), row.get(1).isEmpty() ? "worker" : "manager"))
                .toList();
    }
}
