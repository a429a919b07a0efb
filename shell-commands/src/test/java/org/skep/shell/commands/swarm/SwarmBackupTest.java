package org.skep.shell.commands.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.command.ShellCommand;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.shell.commands.testing.FakeSwarm;

/** Tests writing, checking and restoring a backup. */
class SwarmBackupTest {

    private static final String CONTENT = "Backup taken on host1 at 2026-12-23T14:00:00Z: 1 node";

    private final FakeSwarm swarm = new FakeSwarm();
    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession().typing("correct horse battery");

    private String run(ShellCommand command, String... words) {
        return CommandRunner.print(CommandRunner.run(command, session, words));
    }

    @BeforeEach
    void createBackup() {
        assertThat(run(new SwarmBackup(control, Fakes.CONFIG, new FakeFeatures()), "b"))
                .isEqualTo(CONTENT);
    }

    @Test
    void checkPrintsSummary() {
        assertThat(run(new BackupCheck(), "b")).isEqualTo(CONTENT);
        session.file("key", "correct horse battery\n").typing("another passphrase");
        assertThat(run(new BackupCheck(), "--passphrase-file=key", "b")).isEqualTo(CONTENT);
        assertThatThrownBy(() -> run(new BackupCheck(), "b")).hasMessage("wrong passphrase for b");
        session.typing("short");
        assertThatThrownBy(() -> run(new SwarmBackup(control, Fakes.CONFIG, new FakeFeatures()), "c"))
                .hasMessage("the passphrase has 5 characters");
    }

    @Test
    void restoreMakesInactiveNodeTheManager() {
        swarm.inactive();
        assertThat(run(new SwarmRestore(swarm, control, new FakeFeatures()), "--dry-run", "b"))
                .isEqualTo(CONTENT);
        run(new SwarmRestore(swarm, control, new FakeFeatures()), "b");
        assertThat(swarm.restored)
                .as("nothing is restored without confirmation")
                .isNull();

        assertThat(run(new SwarmRestore(swarm, control, new FakeFeatures()), "--force", "b"))
                .startsWith("Swarm restored: current node (" + Fakes.NODE + ") is now its manager.")
                .contains("skep swarm join --token");
        assertThat(swarm.restored.cluster().getId()).isEqualTo("cluster1");
    }

    @Test
    void restorePreviewsChangesInRunningSwarm() {
        assertThat(run(new SwarmRestore(swarm, control, new FakeFeatures()), "b"))
                .isEqualTo("No change");
        control.backups.changes.add(StackChange.newBuilder()
                .setAction(Action.CREATE)
                .setNoun("volume")
                .setName("data")
                .build());

        assertThat(run(new SwarmRestore(swarm, control, new FakeFeatures()), "b"))
                .isEmpty();
        assertThat(session.stderr()).contains("+ volume data");
        assertThat(control.backups.restored).isFalse();

        assertThat(run(new SwarmRestore(swarm, control, new FakeFeatures()), "-f", "b"))
                .isEqualTo("Creating volume data");
        assertThat(control.backups.restored).isTrue();
    }

    @Test
    void fileDoesNotIgnoreTheFlagsOfTargets() {
        swarm.inactive();
        assertThatThrownBy(() -> run(new SwarmRestore(swarm, control, new FakeFeatures()), "-f", "--rehearse", "b"))
                .hasMessageContaining("either a file, or --repository");
        assertThatThrownBy(() -> run(new SwarmBackup(control, Fakes.CONFIG, new FakeFeatures()), "--keep-last=3", "c"))
                .hasMessageContaining("either a file, or the flags");
    }
}
