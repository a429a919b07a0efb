package org.skep.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.control.MigratedNode;
import org.skep.shell.commands.testing.FakeSwarm;

/** Both swarms on three fake hosts, with a clock that advances only while the command sleeps. */
final class MigrationFixture {
    private static final List<String> ALL_TASKS = List.of("shop_db", "shop_web", "shop_web");

    final Interrupter interrupter = new Interrupter();
    final ContainerTracker containers = new ContainerTracker();
    final FakeSwarmMode swarmMode = new FakeSwarmMode(containers, interrupter);
    final FakeControl control = new FakeControl();
    final FakeSwarm swarm = new FakeSwarm();
    final FakeMigrations leader = new FakeMigrations(control, swarmMode, containers, interrupter);
    final FakeSession session = new FakeSession();

    private final List<Map<String, Object>> originalSpecs = swarmMode.specs();
    private final Path stateDir;
    private Instant now = Instant.EPOCH;

    MigrationFixture(Path stateDir) {
        this.stateDir = stateDir;
    }

    String run(String... arguments) {
        Poller poller = new Poller(() -> now, duration -> now = now.plus(duration));
        return CommandRunner.print(CommandRunner.run(
                new SwarmMigrate(swarm, control, () -> stateDir, swarmMode, poller), session, arguments));
    }

    /** Returns whether the command was killed before it ended. */
    boolean runAndKillAfter(int steps, String... arguments) {
        interrupter.killAfter(steps);
        try {
            run(arguments);
            return false;
        } catch (Interrupter.Killed e) {
            return true;
        } finally {
            interrupter.restart();
        }
    }

    void assertRunsInSkep() {
        assertThat(containers.violations).isEmpty();
        assertThat(containers.running(true)).isEqualTo(ALL_TASKS);
        assertThat(containers.running(false)).isEmpty();
        assertThat(swarmMode.services).containsOnlyKeys("shop_db", "shop_web");
        assertThat(swarmMode.availabilities()).containsOnly("drain");
        assertThat(swarmMode.hasReaderImage).isFalse();
        assertThat(control.secrets.all)
                .extracting(secret -> secret.getSpec().getData())
                .containsExactly(FakeSwarmMode.PASSWORD);
        assertThat(leader.created.getNodesList())
                .extracting(MigratedNode::getAvailability)
                .containsExactly(
                        NodeSpec.Availability.ACTIVE, NodeSpec.Availability.ACTIVE, NodeSpec.Availability.DRAIN);
    }

    void assertRunsInSwarmMode() {
        assertThat(containers.violations).isEmpty();
        assertThat(containers.running(false))
                .filteredOn(service -> !service.equals(SecretReader.NAME))
                .isEqualTo(ALL_TASKS);
        assertThat(containers.running(true)).isEmpty();
        assertThat(swarmMode.specs()).containsAll(originalSpecs);
        assertThat(swarmMode.networks).hasSize(1);
        assertThat(swarmMode.availabilities()).containsExactly("active", "active", "drain");
        assertThat(control.services).isEmpty();
        assertThat(control.networks).isEmpty();
        assertThat(control.volumes).isEmpty();
    }
}
