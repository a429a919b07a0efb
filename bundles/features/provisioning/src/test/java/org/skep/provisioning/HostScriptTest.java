package org.skep.provisioning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Option;

/** Runs the script with a {@code PATH} that has substitutes for the package manager. */
class HostScriptTest {

    @TempDir
    Path directory;

    private Path aptCalls;

    @BeforeEach
    void createPrograms() throws IOException {
        aptCalls = Files.createFile(directory.resolve("apt-calls"));
        program("apt-get", "echo \"$*\" >>'" + aptCalls + "'");
        program("sed", "PATH=/usr/bin:/bin exec sed \"$@\"");
        program("seq", "echo 1");
        // Hides an HAProxy in /usr/sbin, which the script adds to the PATH.
        program("haproxy", "exit 127");
    }

    private void program(String name, String body) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private String installHaproxy() throws IOException, InterruptedException {
        return run(HostScript.text(), "haproxy");
    }

    /** Hides the programs of this machine. */
    private String installTools() throws IOException, InterruptedException {
        return run(HostScript.text().replace("\nstep=$1", "\nPATH='" + directory + "'\nstep=$1"), "tools");
    }

    private String run(String script, String step) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", script, "skep", step).redirectErrorStream(true);
        builder.environment().put("PATH", directory.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.6.12-1+deb12u1", "3.0.11-1", "3.1.10-1"})
    void installsASupportedHaproxy(String candidate) throws Exception {
        program("apt-cache", "echo '  Candidate: " + candidate + "'");

        assertThat(installHaproxy()).isEmpty();
        assertThat(Files.readString(aptCalls)).contains("install -y haproxy");
    }

    @ParameterizedTest
    @CsvSource({"2.4.24-0ubuntu0.22.04.1, 2.4.24", "3.1.0-1, 3.1.0", "(none), none"})
    void warnsInsteadOfInstallingAnUnsupportedHaproxy(String candidate, String version) throws Exception {
        program("apt-cache", "echo '  Candidate: " + candidate + "'");

        assertThat(installHaproxy()).contains("HAProxy 2.6 or later", "available version: " + version + ")");
        assertThat(Files.readString(aptCalls)).doesNotContain("install");
    }

    /** Runs the step in a directory of the test, with a skepd that rejects the key "bad". */
    private String configure(String settings) throws IOException, InterruptedException {
        Files.createDirectories(directory.resolve("bin"));
        program("bin/skepd", "! grep '^bad' '" + directory + "/etc/skep.conf'");
        String script = HostScript.text()
                .replace("\nhome=/opt/skep", "\nhome='" + directory + "'")
                .replace("\nstep=$1", "\nacquire_lock() { :; }\nstop() { echo stopped; }\nstep=$1");
        Process process = new ProcessBuilder("/bin/sh", "-c", script, "skep", "configure")
                .redirectErrorStream(true)
                .start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(HostSettings.parse(List.of(settings.split(" ")), 1).lines().getBytes(StandardCharsets.UTF_8));
        }
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8) + process.waitFor();
    }

    @Test
    void replacesSettingsAndRestartsOnlyAfterAValidChange() throws Exception {
        Path file = Files.createDirectory(directory.resolve("etc")).resolve("skep.conf");
        Files.writeString(file, "#label = example\n label=old\nlog-level = info");
        String expected = "#label = example\nlog-level = info\nlabel = a=$b\nlabel = c=d\n";

        assertThat(configure("label=a=$b label=c=d")).isEqualTo("stopped\n0");
        assertThat(Files.readString(file)).isEqualTo(expected);

        assertThat(configure("label=a=$b label=c=d")).isEqualTo("0");
        assertThat(configure("label=e=f bad=1")).isEqualTo("the settings were not changed: bad = 1\n1");
        assertThat(Files.readString(file)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"state-dir=/data", "runtime=process", "hostname=a", "label", ".*=a", "label=a\nstate-dir=/"})
    void rejectsSettingsThatWouldBreakTheHosts(String setting) {
        assertThatThrownBy(() -> HostSettings.parse(List.of(setting), 2))
                .hasMessageStartingWith("cannot use --setting");
    }

    @Test
    void warnsOnlyWithoutSystemd() throws Exception {
        assertThat(run(HostScript.text().replace("/run/systemd/system", directory + "/none"), "boot"))
                .contains("will not start at boot");
        assertThat(run(HostScript.text().replace("/run/systemd/system", directory.toString()), "boot"))
                .isEmpty();
    }

    @Test
    void installsOnlyTheMissingTools() throws Exception {
        for (String present : List.of("ip", "nft", "iptables", "modprobe")) {
            program(present, "");
        }

        assertThat(installTools()).isEmpty();
        assertThat(Files.readAllLines(aptCalls))
                .containsExactly(
                        "-q update",
                        "-q install -y --no-remove conntrack",
                        "-q install -y --no-remove rsync",
                        "-q install -y --no-remove restic");
    }

    @Test
    void warnsAboutToolsThatCannotBeInstalledOrAreTooOld() throws Exception {
        program("apt-get", "exit 100");
        program("restic", "echo 'restic 0.12.1 compiled with go1.18.1 on linux/amd64'");

        assertThat(installTools())
                .contains("the host lacks nft: install the package nftables manually")
                .contains("install restic 0.14 or later manually (installed version: 0.12.1)");
    }

    @Test
    void keepsAnInstalledHaproxyAndWarnsIfItIsTooOld() throws Exception {
        program("haproxy", "echo 'HAProxy version 2.8.5-1ubuntu3 2024/04/01'");
        assertThat(installHaproxy()).isEmpty();

        program("haproxy", "echo 'HA-Proxy version 2.2.9-2+deb11u6 2023/12/23'");
        assertThat(installHaproxy()).contains("available version: 2.2.9)");

        assertThat(Files.readString(aptCalls)).isEmpty();
    }

    @Test
    void helpNamesTheProgramsForVolumesThatTheScriptInstalls() throws Exception {
        Option install = NodeCreate.class.getDeclaredField("install").getAnnotation(Option.class);

        assertThat(HostScript.text()).contains("rsync:rsync", "restic:restic");
        assertThat(String.join(" ", install.description())).contains("rsync", "restic");
    }
}
