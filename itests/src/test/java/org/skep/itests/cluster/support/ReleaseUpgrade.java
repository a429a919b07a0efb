package org.skep.itests.cluster.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.skep.itests.Distribution;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.hosts.VirtualHost;

/** A swarm that starts on an earlier release, and that {@code swarm upgrade} moves to this build and back. */
public final class ReleaseUpgrade {

    private static final int MANAGERS = 3;

    /** Covers several restarts, and a download of the archive by all hosts at the same time. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final List<VirtualHost> hosts;
    private final SwarmFixture swarm;
    private final String oldVersion;
    private final String newVersion = Distribution.unpack().version();
    private final boolean sameStateFormat;

    /** Creates the swarm. The first three hosts become managers, and the others become workers. */
    public ReleaseUpgrade(List<VirtualHost> hosts, Distribution earlier) {
        this.hosts = hosts;
        sameStateFormat = featureLevel(earlier).equals(featureLevel(Distribution.unpack()));
        hosts.forEach(host -> host.skepd().useVersion(earlier));
        swarm = SwarmFixture.of(hosts.subList(0, MANAGERS), hosts.subList(MANAGERS, hosts.size()));
        oldVersion = swarm.skep("node inspect --format {{.Description.SkepVersion}} " + hosts.get(0))
                .strip();
        assertThat(oldVersion).as("the version of the earlier release").isNotEqualTo(newVersion);
    }

    public SwarmFixture swarm() {
        return swarm;
    }

    /**
     * Starts the upgrade, and rolls it back when the first manager runs this build. The earlier release must then open
     * the state that this build has written.
     */
    public void upgradeHalfwayAndRollBack() {
        swarm.startUpgrade(Distribution.archiveFile());
        await(
                "a manager runs " + newVersion,
                () -> swarm.managers().stream().map(VirtualHost::name).anyMatch(upgradedHosts(newVersion)::contains));
        // The leader restarts last, so it is available for this command.
        swarm.leader().skep("swarm upgrade --rollback").expectSuccess();
        awaitComplete(oldVersion);
    }

    /** Upgrades all hosts. */
    public void upgrade() {
        swarm.startUpgrade(Distribution.archiveFile());
        awaitComplete(newVersion);
    }

    /** Rolls back a complete upgrade. If this build has a new state format, the swarm must refuse the rollback. */
    public void rollBackIfPossible() {
        if (sameStateFormat) {
            swarm.skep("swarm upgrade --rollback");
            awaitComplete(oldVersion);
            return;
        }
        SwarmFixture.eventually(
                "the swarm has the new feature level",
                () -> swarm.managers().stream()
                        .anyMatch(manager -> manager.skepd().log().contains("The swarm now uses feature level")));
        assertThat(swarm.anyManager().skep("swarm upgrade --rollback").expect(1).err())
                .contains("cannot downgrade to " + oldVersion);
    }

    private static String featureLevel(Distribution distribution) {
        Path file = distribution.home().resolve("lib/feature-level");
        try {
            return Files.exists(file) ? Files.readString(file).strip() : "0";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitComplete(String version) {
        await("all hosts run " + version, () -> upgradedHosts(version).size() == hosts.size() && !isInProgress());
        swarm.awaitHealthy();
    }

    /** The command prints a progress line on standard error until the upgrade is complete. */
    private boolean isInProgress() {
        Result progress = swarm.anyManager().skep("swarm upgrade").expect(0);
        return !progress.err().isEmpty();
    }

    private List<String> upgradedHosts(String version) {
        return SwarmFixture.table(swarm.leader(), "swarm upgrade", "Node", "State", "Version").stream()
                .filter(row -> row.get(1).equals("Done") && row.get(2).equals(version))
                .map(row -> row.get(0))
                .toList();
    }

    private static void await(String description, BooleanSupplier condition) {
        SwarmFixture.awaitValue(
                description, TIMEOUT, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
    }
}
