package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.control.MoveVolumeRequest;
import org.skep.protocol.leader.Leader;

/** Runs generated swarms. {@code -Dskep.seed} sets the first seed, and {@code -Dskep.sequences} the number of runs. */
class RandomRunTest {

    private static final int DEFAULT_RUNS = 120;
    private static final Pattern COMPONENT =
            Pattern.compile("implements .*\\b(Controller|ServiceExtension)\\b|id=skep.leader");

    /** The Control methods, Compose keys and controllers that no run generates, as patterns, each with its reason. */
    private static final Map<String, String> EXCLUDED = Map.ofEntries(
            Map.entry("(Remove|Recover)OldCopy", "see RenameRunTest and OldCopiesTest"),
            Map.entry("SetVolumeBackupPolicy|RemoveVolume|x-skep.restore-after", "see VolumeDataModelTest"),
            Map.entry(
                    "RestoreObjects(InParts)?|ForgetVolumeSnapshots|RemoveSecret|(Restore|ExistingData|StartedServices|Sync)Controller",
                    "see ReleaseModelTest"),
            Map.entry("deploy.update_config.max_failure_ratio", "the key permits failures; see UpdateInvariantsTest"),
            Map.entry(
                    "(Create|Update|Remove)BackupTarget|(Verify|Cancel)VolumeBackup|(Job|Inspection)Controller|x-skep.backup.(before|verify|exclude|timeout|max-pause|keep.*ly)",
                    "the feature requires restic, or a backup that takes time"),
            Map.entry(
                    "AcmeController|x-skep.image.*|x-skep.update.(canary-weight|max-error-rate)"
                            + "|Drain(Controller|Option)|x-skep.request-grace-period",
                    "the feature requires a CA, a registry or traffic"),
            Map.entry(
                    "(Create|Update|Change|Remove|Purge|Enable)Plugins?|SetPluginSettings|CommitPluginTransaction|BeginUpgrade",
                    "there is no OSGi framework"),
            Map.entry("WriteMigration|LeaveSwarmMode", "there is no engine in swarm mode"),
            Map.entry("LanRangeController", "the simulated engine has no macvlan or ipvlan networks"),
            Map.entry("PruneLogs|OneOffRemover", "the feature affects only tasks that have ended"),
            Map.entry(
                    "Login|Logout|ChangeUser|GetJoinToken|GetUnlockKey|RotateRoot|Relabel(Config|Secret)|RemoveConfig|(Create|Remove)Network|CreateVolume|Sampler|PortRequester",
                    "the feature stops no task"),
            Map.entry(
                    "deploy.(labels|endpoint_mode|resources.limits.*|resources.reservations.devices)|x-skep.*timezone",
                    "the key does not affect whether a task may stop"));

    @Test
    @Tag("seeded")
    void operationsKeepServicesWorking() throws IOException {

        Optional<Set<String>> covered = RandomRun.SEEDS.check(DEFAULT_RUNS);

        if (covered.isPresent()) {
            assertThat(Stream.of(changingMethods(), composeKeys(), pluginKeys(), components())
                            .flatMap(names -> names))
                    .as("the features that must be generated or excluded")
                    .contains("UpdateService", "deploy.replicas", "x-skep.routes", "RouteController", "MoveController")
                    .allMatch(feature -> EXCLUDED.keySet().stream().anyMatch(feature::matches)
                            || covered.get().stream()
                                    .anyMatch(used ->
                                            (used + ".").startsWith(feature + ".") || feature.startsWith(used + ".")));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {2506, 3921, 6063, 7137, 7515, 10940, 13581, 14418, 16758, 18526, 200499})
    @Tag("slow")
    void rareCombinationKeepsServicesWorking(long seed) throws IOException {
        assertThat(RandomRun.SEEDS.run(seed).violations()).isEmpty();
    }

    @Test
    void seedReproducesRun() throws IOException {
        assertThat(RandomRun.SEEDS.run(8).log())
                .isNotEmpty()
                .isEqualTo(RandomRun.SEEDS.run(8).log());
    }

    private static Stream<String> changingMethods() {
        return MoveVolumeRequest.getDescriptor().getFile().findServiceByName("Control").getMethods().stream()
                .filter(method -> method.getOptions().hasExtension(Leader.change))
                .map(Descriptors.MethodDescriptor::getName);
    }

    private static Stream<String> pluginKeys() throws IOException {
        try (World world = new World(1, 1)) {
            return world.manager.extensions.all().stream().map(option -> "x-skep." + option.composeKey());
        }
    }

    /** Reads the sources, because the bundle of a new feature is not on the class path. */
    private static Stream<String> components() throws IOException {
        List<String> names = new ArrayList<>();
        Matcher modules = Pattern.compile("<module>((?!examples|bundles/testing).*)</module>")
                .matcher(Files.readString(Path.of("../../../pom.xml")));
        for (Path sources : modules.results()
                .map(module -> Path.of("../../..", module.group(1), "src/main/java"))
                .filter(Files::isDirectory)
                .toList()) {
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (COMPONENT.matcher(Files.readString(file)).find()) {
                        names.add(file.getFileName().toString().replace(".java", ""));
                    }
                }
            }
        }
        return names.stream();
    }

    /** The reference is generated from the keys that the parser knows. */
    private static Stream<String> composeKeys() throws IOException {
        return Pattern.compile("(?m)^\\| `((deploy|x-skep)\\.[^`]+)`")
                .matcher(Files.readString(Path.of("../../../docs/reference/compose-keys.md")))
                .results()
                .map(match -> match.group(1));
    }
}
