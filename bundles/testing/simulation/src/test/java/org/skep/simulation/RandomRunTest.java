package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.protocol.control.MoveVolumeRequest;
import org.skep.protocol.leader.Leader;

/** Runs generated swarms. {@code -Dskep.seed} sets the first seed, and {@code -Dskep.sequences} the number of runs. */
class RandomRunTest {

    private static final int DEFAULT_RUNS = 120;

    /** The Control methods and Compose keys that no run generates, as patterns, each with its reason. */
    private static final Map<String, String> EXCLUDED = Map.of(
            "(Create|Update|Remove)BackupTarget|SetVolumeBackupPolicy|BackUpVolume|RestoreVolume|(Verify|Cancel)VolumeBackup|"
                    + "ForgetVolumeSnapshots|RestoreObjects|x-skep.backup.*",
            "the hosts have no backup repository; see VolumeDataModelTest and ReleaseModelTest",
            "(Create|Remove|Update|Relabel)(Config|Secret)",
            "the hosts deliver no files; see ReleaseModelTest",
            "(Create|Remove)(Network|Volume)|RemoveStack|RemoveNode",
            "a run keeps its stack and its nodes",
            "(Create|Update|Remove|Purge)Plugin|SetPluginSettings|CommitPluginTransaction|BeginUpgrade",
            "there is no OSGi framework",
            "WriteMigration|LeaveSwarmMode",
            "there is no engine in swarm mode",
            "Login|Logout|ChangeUser|GetJoinToken|GetUnlockKey|RotateRoot",
            "credentials stop no task",
            "deploy.(labels|endpoint_mode|resources.limits.*|resources.reservations.devices)",
            "the key does not affect where and when tasks run",
            "deploy.update_config.max_failure_ratio",
            "the key permits failures; see UpdateInvariantsTest");

    @Test
    void operationsKeepServicesWorking() throws IOException {
        long first = Long.getLong("skep.seed", 1);
        int runs = Integer.getInteger("skep.sequences", DEFAULT_RUNS);
        Set<String> covered = new HashSet<>();
        for (long seed = first; seed < first + runs; seed++) {
            RandomRun.Report report = RandomRun.run(seed, RandomRun.steps(seed));
            if (!report.violations().isEmpty()) {
                throw new AssertionError("seed " + seed + ":\n"
                        + String.join(
                                "\n",
                                RandomRun.shrink(seed, RandomRun.steps(seed), report)
                                        .log()));
            }
            covered.addAll(report.covered());
        }
        // A few runs, as for the reproduction of a failure, cannot use every feature.
        if (runs >= DEFAULT_RUNS) {
            assertThat(Stream.concat(changingMethods(), composeKeys()))
                    .as("the features that must be generated or excluded")
                    .contains("UpdateService", "deploy.replicas")
                    .allMatch(feature -> EXCLUDED.keySet().stream().anyMatch(feature::matches)
                            || covered.stream()
                                    .anyMatch(used ->
                                            (used + ".").startsWith(feature + ".") || feature.startsWith(used + ".")));
        }
    }

    @Test
    void seedReproducesRun() throws IOException {
        assertThat(RandomRun.run(8, RandomRun.steps(8)).log())
                .isNotEmpty()
                .isEqualTo(RandomRun.run(8, RandomRun.steps(8)).log());
    }

    private static Stream<String> changingMethods() {
        return MoveVolumeRequest.getDescriptor().getFile().findServiceByName("Control").getMethods().stream()
                .filter(method -> method.getOptions().hasExtension(Leader.change))
                .map(Descriptors.MethodDescriptor::getName);
    }

    /** The reference is generated from the keys that the parser knows. */
    private static Stream<String> composeKeys() throws IOException {
        return Pattern.compile("(?m)^\\| `((deploy|x-skep)\\.[^`]+)`")
                .matcher(Files.readString(Path.of("../../../docs/reference/compose-keys.md")))
                .results()
                .map(match -> match.group(1));
    }
}
