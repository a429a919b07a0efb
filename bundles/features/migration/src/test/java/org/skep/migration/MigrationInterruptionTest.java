package org.skep.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;

/** Kills the command before and after each change that it makes, and then runs a command again. */
@Tag("slow")
class MigrationInterruptionTest {

    @TempDir
    Path stateDir;

    /** Returns the number of points at which the command was killed. */
    private int killAtEveryStep(Consumer<MigrationFixture> before, String command, Consumer<MigrationFixture> after) {
        for (int steps = 0; ; steps++) {
            MigrationFixture fixture = new MigrationFixture(stateDir);
            before.accept(fixture);
            if (!fixture.runAndKillAfter(steps, command.split(" ", -1))) {
                return steps;
            }
            try {
                after.accept(fixture);
            } catch (AssertionError | SkepException e) {
                throw new AssertionError("after a kill at step " + steps + ":\n" + fixture.session.stderr(), e);
            }
        }
    }

    @Test
    void cutOverContinues() {
        int steps = killAtEveryStep(fixture -> {}, "--force", fixture -> {
            fixture.run("--force");
            fixture.assertRunsInSkep();
        });

        assertThat(steps).isGreaterThan(30);
    }

    @Test
    void interruptedCutOverRollsBack() {
        int steps = killAtEveryStep(fixture -> {}, "--force", fixture -> {
            fixture.run("--rollback", "--force");
            fixture.assertRunsInSwarmMode();
        });

        assertThat(steps).isGreaterThan(30);
    }

    @Test
    void rollbackContinues() {
        int steps = killAtEveryStep(fixture -> fixture.run("--force"), "--rollback --force", fixture -> {
            fixture.run("--rollback", "--force");
            fixture.assertRunsInSwarmMode();
        });

        assertThat(steps).isGreaterThan(15);
    }

    @Test
    void finishContinues() {
        int steps = killAtEveryStep(fixture -> fixture.run("--force"), "--finish --force", fixture -> {
            fixture.run("--finish", "--force");
            fixture.assertRunsInSkep();
            assertThat(fixture.swarmMode.departed).containsExactly("n1", "n2", "n3");
        });

        assertThat(steps).isGreaterThan(6);
    }
}
