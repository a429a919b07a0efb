package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.FAKETIME;
import static org.skep.api.testing.Requirement.IPTABLES;
import static org.skep.api.testing.Requirement.STRACE;
import static org.skep.api.testing.Requirement.TUN_DEVICE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.LongTest;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.ConfigWriters;
import org.skep.itests.cluster.support.StreamingCommand;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests three managers while one manager at a time fails in different ways. */
abstract class ManagerFailureCases extends SharedSwarmCases {

    private static final int KILLS = Integer.getInteger("skep.kills", 3);
    /** The extra time that a slow disk takes for each sync. */
    private static final Duration SYNC_DELAY = Duration.ofMillis(300);

    ManagerFailureCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterEach
    void restoreSwarm() {
        hosts.restoreAll();
        hosts.all().forEach(host -> host.skepd().resetFaults());
        swarm.awaitHealthy();
        SwarmFixture.awaitSameState(swarm.managers());
    }

    @Test
    void losesNoAcknowledgedWriteWhenTheLeaderCrashesRepeatedly() {
        Map<String, String> acknowledged;
        Duration longestWriteGap;
        // The interval leaves some CPU time for daemons that are starting.
        try (ConfigWriters writers = new ConfigWriters("kill", hosts.all(), Duration.ofMillis(200))) {
            for (int kill = 0; kill < KILLS; kill++) {
                writers.awaitProgress();
                VirtualHost leader = swarm.leader();
                leader.skepd().kill();
                writers.awaitProgress();
                leader.skepd().start();
                SwarmFixture.eventually(
                        leader + " is a manager again",
                        () -> Set.of("Reachable", "Leader")
                                .contains(SwarmFixture.managerStatus(swarm.anyManager(), leader)));
            }
            writers.stop();
            acknowledged = writers.acknowledged();
            longestWriteGap = writers.longestGap();
        }
        System.out.printf(
                "leader killed %d times: %d writes acknowledged, longest gap %d ms%n",
                KILLS, acknowledged.size(), longestWriteGap.toMillis());

        swarm.assertNoWritesLost(acknowledged);
    }

    @Test
    void leaderInMinorityCommitsNothing() {
        VirtualHost leader = swarm.leader();
        List<VirtualHost> majority = swarm.followers();
        hosts.partition(List.of(leader));

        VirtualHost next = swarm.leader(majority);
        next.skep("config create majority /etc/hostname").expectSuccess();
        Result refused = leader.skep("config create minority /etc/hostname");
        Result read = leader.skep("config ls");
        String status = leader.skep("swarm status").expectSuccess();

        assertThat(refused.status()).as(refused.out()).isEqualTo(1);
        assertThat(refused.err().lines()).hasSizeLessThanOrEqualTo(2);
        assertThat(refused.err()).containsIgnoringCase("leader");
        assertThat(read.status()).as("a read in the minority partition").isEqualTo(1);
        assertThat(status).contains("quorum is lost");

        hosts.heal();
        swarm.awaitHealthy();
        assertThat(SwarmFixture.table(leader, "config ls", "Name")).contains(List.of("majority"));
        assertThat(SwarmFixture.table(leader, "config ls", "Name")).doesNotContain(List.of("minority"));
        swarm.skep("config rm majority");
    }

    @Test
    void frozenLeaderIsReplacedAndRejoins() {
        VirtualHost leader = swarm.leader();
        VirtualHost follower = swarm.followers().get(0);
        leader.skepd().freeze();
        try {
            SwarmFixture.eventually(
                    "writes are possible",
                    () -> follower.skep("volume create cold").status() == 0);
        } finally {
            leader.skepd().thaw();
        }

        swarm.awaitHealthy();
        assertThat(leader.skep("volume ls -q").expectSuccess()).contains("cold");
        swarm.skep("volume rm --force cold");
    }

    @Test
    @Requires(IPTABLES)
    void followerPartitionedOnlyFromLeaderKeepsTasks() {
        swarm.skep("service create --update-monitor 100ms --name near --replicas 6 any sleep 90004");
        Set<String> before = swarm.awaitRunning("near", 6);
        VirtualHost leader = swarm.leader();
        VirtualHost follower = swarm.followers().get(0);
        VirtualHost other = swarm.followers().get(1);
        // Drop the agent's sessions with the other manager. Otherwise the agent would reach the leader through that
        // manager, though not always in time. Raft is not affected, because it uses a separate port.
        changeSessionDropRule(follower, "-A", other);
        try {
            leader.dropTo(follower);
            follower.dropTo(leader);
            await("the node stays ready")
                    .during(Duration.ofSeconds(8))
                    .atMost(Duration.ofSeconds(25))
                    .until(() -> SwarmFixture.status(leader, follower), "Ready"::equals);
        } finally {
            changeSessionDropRule(follower, "-D", other);
            hosts.heal();
        }
        swarm.awaitHealthy();
        assertThat(swarm.awaitRunning("near", 6)).isEqualTo(before);
        swarm.skep("service rm near");
    }

    /** Adds or deletes a firewall rule that drops the host's agent sessions with a manager. */
    private static void changeSessionDropRule(VirtualHost host, String iptablesAction, VirtualHost manager) {
        host.run(
                        "iptables",
                        iptablesAction,
                        "OUTPUT",
                        "-p",
                        "tcp",
                        "-d",
                        manager.address(),
                        "--dport",
                        "2377",
                        "-j",
                        "DROP")
                .expectSuccess();
    }

    @Test
    void electsNewLeaderWhenLeaderReceivesNoPackets() {
        VirtualHost leader = swarm.leader();
        List<VirtualHost> others = swarm.followers();
        others.forEach(other -> other.dropTo(leader));

        SwarmFixture.eventually(
                "writes are possible",
                () -> others.get(0).skep("volume create deaf").status() == 0);

        hosts.heal();
        swarm.awaitHealthy();
        swarm.skep("volume rm --force deaf");
    }

    @Test
    void eventStreamSurvivesLeaderChange() throws Exception {
        VirtualHost leader = swarm.leader();
        VirtualHost witness = swarm.followers().get(0);
        List<String> seen;
        try (StreamingCommand events = new StreamingCommand(witness, "events --filter type=config")) {
            events.await(() -> {
                // The config may remain from an earlier attempt.
                witness.skep("config create first /etc/hostname");
                witness.skep("config rm first");
                return "first";
            });
            leader.skepd().kill();
            SwarmFixture.eventually("writes are possible", () -> {
                Result created = witness.skep("config create second /etc/hostname");
                return created.status() == 0 || created.err().contains("already exists");
            });
            events.await(() -> "second");
            seen = events.lines();
        }
        assertThat(seen.stream().filter(line -> line.contains("second"))).hasSize(1);
        leader.skepd().start();
        swarm.skep("config rm second");
    }

    @Test
    @Requires(STRACE)
    @LongTest
    void slowFollowerDiskDoesNotSlowCommits() {
        VirtualHost slow = swarm.followers().get(0);
        slow.skepd().stop();
        slow.skepd().setSyncDelay(SYNC_DELAY).start();
        swarm.awaitHealthy();
        VirtualHost manager = swarm.leader();
        assertThat(manager).isNotSameAs(slow);
        // A write that waits for the slow disk always takes longer than the delay. Other writes may be slow by chance,
        // so one fast write is enough.
        assertThat(IntStream.range(0, 20).mapToObj(i -> timeWrite(manager, "slow" + i)))
                .as("20 writes")
                .anyMatch(time -> time.compareTo(SYNC_DELAY) < 0);
    }

    private static Duration timeWrite(VirtualHost manager, String volume) {
        long begin = System.nanoTime();
        manager.skep("volume create " + volume).expectSuccess();
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    @Test
    @Requires(FAKETIME)
    @LongTest
    void toleratesOneHourClockSkew() {
        // On a busy machine, a restart can outlast the default grace period. The new period is far below the skew.
        swarm.skep("swarm update --dispatcher-heartbeat 30s");
        swarm.skep("service create --update-monitor 100ms --name timely --replicas 3 any sleep 90002");
        Set<String> before = swarm.awaitRunning("timely", 3);
        VirtualHost ahead = swarm.followers().get(0);
        VirtualHost behind = swarm.followers().get(1);
        ahead.skepd().stop();
        ahead.skepd().setClockOffset(Duration.ofHours(1)).start();
        swarm.awaitHealthy();
        behind.skepd().stop();
        behind.skepd().setClockOffset(Duration.ofHours(-1)).start();
        swarm.awaitHealthy();

        assertThat(ahead.skep("doctor").out())
                .containsPattern("\\[clock] .*" + behind + ": the clock is 7\\d{3} s behind");

        swarm.leader().skepd().kill();
        swarm.leader().skep("service update -d --label-add seen=yes timely").expectSuccess();
        assertThat(swarm.awaitRunning("timely", 3)).isEqualTo(before);

        List.of(ahead, behind).forEach(host -> host.skepd().resetFaults());
        hosts.restoreAll();
        swarm.awaitHealthy();
        assertThat(swarm.awaitRunning("timely", 3)).isEqualTo(before);
        swarm.skep("service rm timely");
        swarm.skep("swarm update --dispatcher-heartbeat 5s");
    }

    @Test
    @Requires(TUN_DEVICE)
    void networkLatencyCausesNoElection() {
        VirtualHost delayed = swarm.followers().get(0);
        long term = SwarmFixture.swarmStatus(swarm.leader()).required("Term").asLong();
        delayed.delay(Duration.ofMillis(100));
        try (ConfigWriters writers = new ConfigWriters("far", List.of(swarm.leader(), delayed))) {
            writers.awaitProgress();
            writers.awaitProgress();
        } finally {
            delayed.delay(Duration.ZERO);
        }
        assertThat(SwarmFixture.swarmStatus(swarm.leader()).required("Term").asLong())
                .isEqualTo(term);
    }

    @Test
    @LongTest
    void managerReportsNewAddress() {
        VirtualHost moving = swarm.followers().get(0);
        moving.changeAddress(100 + moving.number());
        awaitAnnounced(moving);

        moving.skepd().stop();
        moving.changeAddress(moving.number());
        moving.skepd().start();
        awaitAnnounced(moving);
    }

    private void awaitAnnounced(VirtualHost moving) {
        SwarmFixture.eventually("the other managers have the new address of " + moving, () -> {
            assertThat(SwarmFixture.swarmStatus(swarm.leader())
                            .required("Managers")
                            .toString())
                    .contains(moving.address() + ":2377");
            return true;
        });
        swarm.awaitHealthy();
    }

    @Test
    void autolockedManagerNeedsUnlockKey() {
        String printed = swarm.skep("swarm update --autolock=true");
        String key = printed.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("SWMKEY-1-"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no key in\n" + printed));
        VirtualHost locked = swarm.followers().get(0);
        SwarmFixture.eventually("the manager's keys are locked", () -> hasLockedKey(locked));
        locked.skepd().stop();
        locked.skepd().start();

        assertThat(locked.skep("info").expectSuccess()).containsIgnoringCase("locked");
        assertThat(locked.skep("swarm status").expectSuccess()).contains("unlock");
        Result refused = locked.skep("node ls");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("unlock");
        Result wrong = unlock(locked, "SWMKEY-1-" + "A".repeat(43));
        assertThat(wrong.status()).isEqualTo(1);
        assertThat(wrong.err().lines()).hasSizeLessThanOrEqualTo(2);
        assertThat(locked.run("grep", "-r", "-l", key, locked.home() + "/state").out())
                .as("files that hold the key")
                .isEmpty();

        unlock(locked, key).expectSuccess();
        swarm.awaitHealthy();
        swarm.skep("swarm update --autolock=false");
        SwarmFixture.eventually("the manager's keys are unlocked", () -> !hasLockedKey(locked));
        locked.skepd().stop();
        locked.skepd().start();
        swarm.awaitHealthy();
    }

    /** Each manager locks its key when it applies the autolock change. */
    private static boolean hasLockedKey(VirtualHost host) {
        return host.run("cat", host.home() + "/state/keys/node.pem")
                .expectSuccess()
                .contains("SKEP LOCKED STATE KEY");
    }

    private static Result unlock(VirtualHost host, String key) {
        return host.skepd().shell().run("swarm unlock", key + "\n", SwarmFixture.TIMEOUT);
    }
}
