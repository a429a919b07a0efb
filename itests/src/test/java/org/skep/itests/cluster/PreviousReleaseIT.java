package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.PREVIOUS_RELEASE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.Distribution;
import org.skep.itests.cluster.support.ConfigWriters;
import org.skep.itests.cluster.support.ReleaseUpgrade;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHosts;

/** The short form of {@code itests/bench/run releases}: three managers, without workers and without requests. */
@Requires(PREVIOUS_RELEASE)
class PreviousReleaseIT {

    private static final String RELEASE = System.getenv().getOrDefault("SKEP_PREVIOUS_RELEASE", "");

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3);

    @Test
    void rollsBackAndUpgradesWithoutLosingWritesOrTasks() {
        ReleaseUpgrade release = new ReleaseUpgrade(hosts.all(), new Distribution(Path.of(RELEASE)));
        SwarmFixture swarm = release.swarm();
        swarm.skep("service create --detach --name work --mode global any sleep 90024");
        swarm.skep("service create --detach --name db --mount src=data,dst=/data --mount type=bind,dst=/files,src="
                + hosts.get(1).home() + " any sleep 90025");
        Set<String> tasks = swarm.awaitRunning("work", 3);
        Set<String> withData = swarm.awaitRunning("db", 1);

        try (ConfigWriters writers = new ConfigWriters("release", swarm.managers(), Duration.ofMillis(500))) {
            release.upgradeHalfwayAndRollBack();
            writers.awaitProgress();
            release.upgrade();
            writers.awaitProgress();
            release.rollBackIfPossible();
            writers.awaitProgress();
            writers.stop();
            swarm.assertNoWritesLost(writers.acknowledged());
        }

        assertThat(swarm.awaitRunning("work", 3)).isEqualTo(tasks);
        assertThat(swarm.awaitRunning("db", 1)).isEqualTo(withData);
    }
}
