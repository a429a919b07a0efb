package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.ConfigWriters;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests three managers when one manager's disk is full. */
@LongTest
class FullDiskIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withDisks(96);

    private static SwarmFixture swarm;

    @BeforeAll
    static void createSwarm() {
        swarm = SwarmFixture.of(hosts.all(), List.of());
    }

    @AfterEach
    void freeDisks() {
        hosts.all().forEach(VirtualHost::freeDisk);
        swarm.awaitHealthy();
    }

    @Test
    void writesSucceedWhenFollowerDiskIsFull() {
        assertWritesContinue(swarm.followers().get(0), "follower");
    }

    @Test
    void leaderStepsDownWhenDiskIsFull() {
        assertWritesContinue(swarm.leader(), "leader");
    }

    /**
     * The other managers keep writing. The manager with the full disk reports the cause, and catches up when space is
     * freed.
     */
    private void assertWritesContinue(VirtualHost full, String name) {
        List<VirtualHost> others =
                swarm.managers().stream().filter(host -> host != full).toList();
        int before = diskErrors(full).size();
        Map<String, String> acknowledged;
        try (ConfigWriters writers = new ConfigWriters(name, others)) {
            // On a busy machine, the first fill can take most of the timeout.
            full.fillDisk();
            SwarmFixture.eventually(full + " reports the full disk", () -> {
                // Fill the disk on each attempt, because store.db frees its space when its own write fails.
                full.fillDisk();
                // The log has allocated space ahead, which small writes would fill only after minutes.
                others.get(0)
                        .skepd()
                        .shell()
                        .run("config create " + UUID.randomUUID() + " -", "x".repeat(300_000), SwarmFixture.TIMEOUT);
                return diskErrors(full).size() > before;
            });
            writers.awaitProgress();
            writers.awaitProgress();
            full.freeDisk();
            writers.awaitProgress();
            writers.stop();
            acknowledged = writers.acknowledged();
        }
        swarm.awaitHealthy();
        swarm.assertNoWritesLost(acknowledged);
        assertThat(diskErrors(full))
                .as("the error is not logged for every write")
                .hasSizeLessThan(before + 5);
    }

    /** Returns the logged errors of the Raft log. Errors of the other files are less specific. */
    private static List<String> diskErrors(VirtualHost host) {
        return host.skepd()
                .log()
                .lines()
                .filter(line -> line.toLowerCase(Locale.ROOT).contains("no space left"))
                .filter(line -> !line.contains("store.db") && !line.contains("events.db"))
                // The alerts plug-in may fail to store its alert about the full disk.
                .filter(line -> !line.contains("of plug-in org.skep.alerts failed"))
                .toList();
    }
}
