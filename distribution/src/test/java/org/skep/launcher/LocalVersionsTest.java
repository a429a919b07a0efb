package org.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.upgrade.PreviousRelease;

/** Tests version switching with fake daemons that only print their version. */
class LocalVersionsTest {

    private static final Path SKEPD_HOME_SCRIPT =
            Path.of("src/main/dist/lib/skepd-home").toAbsolutePath();

    private static final byte[] NO_SIGNATURE = {};

    @TempDir
    Path temp;

    private Path state;
    private Path installed;
    private List<String> arguments = List.of();
    private Optional<ReleaseKey> releaseKey = Optional.empty();
    private int restarts;

    @BeforeEach
    void install() throws Exception {
        state = Files.createDirectory(temp.resolve("state"));
        installed = home("installed", "1.0.0", "echo skepd 1.0.0");
    }

    private Path home(String name, String version, String script) throws IOException {
        Path home = temp.resolve(name);
        Files.createDirectories(home.resolve("bin"));
        Files.createDirectories(home.resolve("lib"));
        Files.createFile(home.resolve("lib/org.skep.distribution-" + version + ".jar"));
        Files.createFile(home.resolve("lib/skepd-home"));
        Files.writeString(home.resolve("bin/skepd"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(home.resolve("bin/skepd"), PosixFilePermissions.fromString("rwxr-xr-x"));
        return home;
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes()).strip();
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    /** Returns the version manager of a daemon that runs from this home. */
    private LocalVersions running(Path home) {
        return new LocalVersions(
                state.resolve("versions"),
                new Installation(home),
                new Installation(installed),
                releaseKey,
                arguments,
                () -> restarts++);
    }

    private String unpack(LocalVersions versions, Path home) throws Exception {
        Path archive = temp.resolve("archive");
        run(
                "tar",
                "-czf",
                archive.toString(),
                "-C",
                temp.toString(),
                home.getFileName().toString());
        return versions.unpack("digest", NO_SIGNATURE, out -> Files.copy(archive, out));
    }

    /** Returns the home that {@code bin/skepd} would run. */
    private Path next(String... arguments) throws Exception {
        String[] command = new String[arguments.length + 2];
        command[0] = SKEPD_HOME_SCRIPT.toString();
        command[1] = installed.toString();
        System.arraycopy(arguments, 0, command, 2, arguments.length);
        return Path.of(run(command));
    }

    private Path next() throws Exception {
        return next("--check", "--hostname", "a", "--state-dir=" + state);
    }

    /** Simulates a start, and returns the home that runs. */
    private Path start() throws Exception {
        String[] lines = run(SKEPD_HOME_SCRIPT.toString(), installed.toString(), "--state-dir", state.toString())
                .split("\n");
        return Path.of(lines[lines.length - 1]);
    }

    private Path upgrade() throws Exception {
        LocalVersions versions = running(installed);
        assertThat(versions.has("2.0.0", "digest")).isFalse();
        assertThat(unpack(versions, home("skep-2.0.0", "2.0.0", "echo Picked up a variable; echo skepd 2.0.0")))
                .isEqualTo("2.0.0");
        assertThat(versions.has("2.0.0", "digest")).isTrue();
        assertThat(versions.has("2.0.0", "other")).isFalse();
        assertThat(versions.unpack("digest", NO_SIGNATURE, again -> {
                    throw new AssertionError("it is unpacked already");
                }))
                .isEqualTo("2.0.0");
        assertThat(next()).isEqualTo(installed);
        versions.goOn("2.0.0");
        assertThat(restarts).isEqualTo(1);
        Path next = next();
        assertThat(next).isEqualTo(state.resolve("versions/2.0.0").toRealPath());
        return next;
    }

    @Test
    void switchesToDistributedVersionAndBack() throws Exception {
        LocalVersions newer = running(upgrade());
        newer.onStart();
        newer.confirmRunning();
        assertThat(newer.has("1.0.0", "")).isTrue();

        newer.goOn("1.0.0");
        assertThat(next()).isEqualTo(installed);
        assertThat(restarts).isEqualTo(2);
        running(installed).onStart();
    }

    /** This must work for any cause, even if the JVM fails to start. */
    @Test
    void rollsBackVersionThatDoesNotBecomeReady() throws Exception {
        Path newer = upgrade();
        assertThat(start()).isEqualTo(newer);
        assertThat(start()).isEqualTo(newer);
        assertThat(start()).isEqualTo(installed);
        assertThat(start()).isEqualTo(installed);

        LocalVersions older = running(installed);
        older.onStart();
        assertThat(older.trouble("2.0.0")).startsWith("2.0.0 did not become ready, and was rolled back to 1.0.0");
        older.goOn("1.0.0");
        assertThat(older.trouble("2.0.0")).isEmpty();
        assertThat(restarts).isEqualTo(1);
    }

    @Test
    void rollsBackInstalledVersionThatDoesNotBecomeReady() throws Exception {
        Path newer = upgrade();
        running(newer).confirmRunning();
        running(newer).goOn("1.0.0");
        assertThat(start()).isEqualTo(installed);
        assertThat(start()).isEqualTo(installed);
        assertThat(start()).isEqualTo(newer);
        assertThat(running(newer).trouble("1.0.0")).startsWith("1.0.0 did not become ready");
    }

    @Test
    void previousVersionDoesNotEndTrialWhenStopping() throws Exception {
        LocalVersions older = running(installed);
        unpack(older, home("skep-2.0.0", "2.0.0", "echo skepd 2.0.0"));
        older.goOn("2.0.0");
        older.confirmRunning();
        assertThat(state.resolve("versions/trial")).hasContent("1.0.0\n");
        running(next()).confirmRunning();
        assertThat(state.resolve("versions/trial")).doesNotExist();
    }

    @Test
    void abandonsVersionThatIsNeverStarted() throws Exception {
        upgrade();
        LocalVersions same = running(installed);
        same.onStart();
        assertThat(same.trouble("2.0.0")).startsWith("2.0.0 did not become ready");
        assertThat(state.resolve("versions/trial")).doesNotExist();
    }

    /** Each line is a daemon start that changes the trial file. */
    @Test
    void restartScriptRetriesUntilRollback() throws Exception {
        Path bin = Files.createDirectory(temp.resolve("no-time"));
        Files.createSymbolicLink(bin.resolve("sleep"), Path.of("/bin/true"));
        Path trial = Files.createDirectory(state.resolve("versions")).resolve("trial");
        Path starts = temp.resolve("starts");
        Path skepd = home("watched", "2.0.0", """
                echo start >> %1$s
                case $(wc -l < %1$s) in
                1) echo 2.0.0 > %2$s ;;
                4) rm %2$s ;;
                *) echo an attempt >> %2$s ;;
                esac
                exit 1""".formatted(starts, trial)).resolve("bin/skepd");
        Process gone = new ProcessBuilder("true").start();
        gone.waitFor();
        Files.writeString(state.resolve("lock"), gone.pid() + "\n");

        run(
                "env",
                "PATH=" + bin + ":" + System.getenv("PATH"),
                "src/main/dist/lib/skepd-successor",
                Long.toString(gone.pid()),
                state.toString(),
                skepd.toString());
        assertThat(starts).hasContent("start\nstart\nstart\nstart");
    }

    @Test
    void laterInstalledVersionTakesPrecedence() throws Exception {
        upgrade();
        Files.move(
                installed.resolve("lib/org.skep.distribution-1.0.0.jar"),
                installed.resolve("lib/org.skep.distribution-3.0.0.jar"));

        assertThat(next()).isEqualTo(installed);
        running(installed).onStart();
        assertThat(state.resolve("versions/current")).doesNotExist();
    }

    @Test
    void ignoresInstalledVersionWithLowerFeatureLevel() throws Exception {
        Path newer = upgrade();
        Files.writeString(newer.resolve("lib/feature-level"), "2\n");
        Files.move(
                installed.resolve("lib/org.skep.distribution-1.0.0.jar"),
                installed.resolve("lib/org.skep.distribution-1.0.1.jar"));
        assertThat(next()).isEqualTo(newer);

        Files.writeString(installed.resolve("lib/feature-level"), "2\n");
        assertThat(next()).isEqualTo(installed);
    }

    @Test
    void doesNotStartVersionThatRejectsCurrentSettings() throws Exception {
        LocalVersions newer = running(upgrade());
        newer.onStart();
        newer.confirmRunning();
        Files.writeString(
                installed.resolve("bin/skepd"), "#!/bin/sh\necho \"skepd: unknown key 'upgrade-key'\"; exit 2\n");

        assertThatThrownBy(() -> newer.goOn("1.0.0"))
                .hasMessage("1.0.0 does not run on this host: skepd: unknown key 'upgrade-key'");
        assertThat(restarts).isEqualTo(1);
        assertThat(state.resolve("versions/trial")).doesNotExist();
    }

    @Test
    void keepsPendingVersionWhenAnotherIsUnpacked() throws Exception {
        LocalVersions older = running(installed);
        unpack(older, home("skep-2.0.0", "2.0.0", "echo skepd 2.0.0"));
        older.goOn("2.0.0");
        assertThatThrownBy(() -> older.unpack("next", NO_SIGNATURE, out -> out.write(1)))
                .isInstanceOf(SkepException.class);
        assertThat(next()).isEqualTo(state.resolve("versions/2.0.0").toRealPath());
    }

    @ParameterizedTest
    @ValueSource(strings = {"state-dir=%s", "  state-dir = \"%s\"  # here", "#state-dir = /x\nstate-dir = '%s'\r"})
    void readsStateDirectoryFromConfigFile(String line) throws Exception {
        Path newer = upgrade();
        Files.createDirectory(installed.resolve("etc"));
        Files.writeString(installed.resolve("etc/skep.conf"), "label = a=b\n" + line.formatted(state) + "\n");

        assertThat(next()).isEqualTo(newer);
        assertThat(next("--log-level", "debug")).isEqualTo(newer);
        assertThat(next("--state-dir", temp.toString())).isEqualTo(installed);
    }

    @Test
    void readsFeatureLevelFromArchive() throws Exception {
        assertThat(new Installation(Path.of("src/main/dist")).featureLevel()).isEqualTo(FeatureLevel.KNOWN);
        upgrade();
        assertThat(running(installed).featureLevel("2.0.0")).isZero();
        Files.writeString(state.resolve("versions/2.0.0/lib/feature-level"), "7\n");
        assertThat(running(installed).featureLevel("2.0.0")).isEqualTo(7);
    }

    /** tar ends at the end-of-archive marker, and does not read the data that follows. */
    @Test
    void runsNothingFromArchiveWhoseDigestIsWrong() throws Exception {
        Path marker = temp.resolve("ran");
        home("forged", "9.0.0", "touch " + marker + "; echo skepd 9.0.0");
        Path archive = temp.resolve("archive");
        run("sh", "-c", "cd " + temp + " && (tar -c forged; head -c 4M /dev/urandom) | gzip -1 >" + archive);

        assertThatThrownBy(() -> running(installed).unpack("digest", NO_SIGNATURE, out -> {
                    Files.copy(archive, out);
                    throw SkepException.external("FILE_DAMAGED", "wrong digest", "", null);
                }))
                .hasMessageContaining("wrong digest");
        assertThat(marker).doesNotExist();
        assertThat(state.resolve("versions")).isEmptyDirectory();
    }

    @Test
    void rejectsUnusableArchiveAndCleansUp() throws Exception {
        LocalVersions versions = running(installed);
        Path old = home("old", "0.1.0", "echo skepd 0.1.0");
        Files.delete(old.resolve("lib/skepd-home"));

        assertThatThrownBy(() -> versions.unpack(
                        "digest",
                        NO_SIGNATURE,
                        out -> out.write("text".repeat(100_000).getBytes())))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("not in gzip format");
        Files.createDirectories(temp.resolve("other/thing"));
        assertThatThrownBy(() -> unpack(versions, temp.resolve("other"))).hasMessageContaining("it has no bin/skepd");
        assertThatThrownBy(() -> unpack(versions, old)).hasMessageContaining("too old");
        assertThatThrownBy(() -> unpack(versions, home("new", "9.0.0", "echo no Java; exit 1")))
                .hasMessageContaining("it does not run on this host: no Java");
        arguments = List.of("--old", "flag");
        assertThatThrownBy(() -> unpack(
                        running(installed), home("strict", "9.0.0", "echo \"skepd: unknown option: '$2'\"; exit 2")))
                .hasMessageContaining("skepd: unknown option: '--old'");
        Path plain = home("plain", "9.0.0", "echo skepd 9.0.0");
        Files.setPosixFilePermissions(plain.resolve("bin/skepd"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(() -> unpack(versions, plain)).hasMessageContaining("noexec");
        assertThat(state.resolve("versions")).isEmptyDirectory();
    }

    @Test
    void checkRefusesARollingUpgradeThatSkipsARelease() throws Exception {
        assertThat(new Installation(Path.of("src/main/dist")).previousRelease()).isEqualTo(PreviousRelease.VERSION);
        Path next = home("v12.0.0", "12.0.0", "");
        Files.writeString(next.resolve("lib/previous-release"), "10.0.0\n");

        assertThat(running(next).findUpgradeObstacle().orElseThrow())
                .contains("only from 10.0.0, not from 1.0.0", "stop skepd on all hosts");
        assertThat(running(installed).findUpgradeObstacle()).isEmpty();

        Files.createSymbolicLink(
                Files.createDirectories(state.resolve("versions")).resolve("current"), home("v10.0.0", "10.0.0", ""));
        assertThat(running(next).findUpgradeObstacle()).isEmpty();
    }
}
