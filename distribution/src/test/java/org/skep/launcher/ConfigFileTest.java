package org.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigFileTest {

    @Test
    void readsKeysAndSkipsComments() {
        List<DaemonSetting> settings = ConfigFile.parse(
                "skep.conf",
                List.of("# a comment", "", "  hostname =  n1 ", "label = a=b", "label=c = d", "#runtime = x"));

        assertThat(settings)
                .containsExactly(
                        new DaemonSetting(SettingKey.HOSTNAME, "n1", "skep.conf:3: hostname"),
                        new DaemonSetting(SettingKey.LABEL, "a=b", "skep.conf:4: label"),
                        new DaemonSetting(SettingKey.LABEL, "c =d", "skep.conf:5: label"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "hostnam = x | skep.conf:1: unknown key 'hostnam' (known keys: state-dir, hostname, ssh-addr, ui-addr,"
                        + " publish-addr, api-addr, api-group, runtime, docker-host, label, generic-resource, log-level, upgrade-key, reboot-command, maven-repository,"
                        + " backup-dir, backup-passphrase-file, backup-interval, backup-keep)",
                "hostname x | skep.conf:1: 'hostname x' is not of the form key = value",
                "Hostname = x | skep.conf:1: unknown key 'Hostname' (known keys: state-dir, hostname, ssh-addr, ui-addr,"
                        + " publish-addr, api-addr, api-group, runtime, docker-host, label, generic-resource, log-level, upgrade-key, reboot-command, maven-repository,"
                        + " backup-dir, backup-passphrase-file, backup-interval, backup-keep)",
            })
    void namesTheBadLine(String line, String message) {
        assertThatThrownBy(() -> ConfigFile.parse("skep.conf", List.of(line)))
                .isInstanceOfSatisfying(
                        StartException.class, e -> assertThat(e.exitStatus()).isEqualTo(2))
                .hasMessage(message);
    }

    @Test
    void refusesAKeyThatIsSetTwice() {
        assertThatThrownBy(() -> ConfigFile.parse("skep.conf", List.of("runtime = docker", "runtime = process")))
                .hasMessage("skep.conf:2: key 'runtime' is set twice");
    }

    @Test
    void namesTheLineOfABadValue() {
        List<DaemonSetting> settings = ConfigFile.parse("skep.conf", List.of("runtime = podman"));

        assertThatThrownBy(() -> NodeConfigParser.of("1", settings))
                .hasMessage("skep.conf:1: runtime: 'podman' is not one of auto, docker, process");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "state-dir = /srv/skep  # the big disk | /srv/skep",
                "state-dir = /srv/skep\t#disk | /srv/skep",
                "state-dir = \"/srv/skep\" | /srv/skep",
                "state-dir = '/srv/my # disk' # big | /srv/my # disk",
                "state-dir = /srv/my disk | /srv/my disk",
                "state-dir =\u00a0/srv/skep\u00a0 | /srv/skep",
                "state-dir=/srv/skep#1 | /srv/skep#1",
                "label = disk=ssd  # fast | disk=ssd",
                "label = disk=\"ssd\" | disk=ssd",
                "label = \"disk=ssd\"  # fast=yes | disk=ssd",
                "label = colour=#fff | colour=#fff",
                "label = owner=O'Brien | owner=O'Brien",
                "generic-resource = gpu= GPU-1 # left | gpu=GPU-1"
            })
    void takesQuotesAndCommentsFromValues(String line, String value) {
        assertThat(ConfigFile.parse("skep.conf", List.of(line)))
                .extracting(DaemonSetting::value)
                .containsExactly(value);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "state-dir = skep | state-dir: 'skep' is not an absolute path",
                "state-dir = # none | state-dir: '' is empty",
                "state-dir = ~/skep | state-dir: '~/skep' starts with '~', which only a shell expands: use an"
                        + " absolute path",
                "state-dir = “/srv/skep” | state-dir: '“/srv/skep”' is not an absolute path",
                "state-dir = \"/srv/skep | the quotes do not enclose the whole value: \"/srv/skep",
                "state-dir = \"/srv\"/skep | the quotes do not enclose the whole value: \"/srv\"/skep",
                "state-dir = /srv/skep# disk | a comment must start with a space and '#'; if this is not a comment, put quotes"
                        + " around /srv/skep# disk",
                "state-dir = /srv/skep ; disk | a comment must start with a space and '#'; if this is not a comment, put quotes"
                        + " around /srv/skep ; disk",
                "label = # disk=ssd | label: '' is not of the form key=value"
            })
    void rejectsAmbiguousValues(String line, String message) {
        assertThatThrownBy(() -> NodeConfigParser.of("1", ConfigFile.parse("skep.conf", List.of(line))))
                .hasMessage("skep.conf:1: " + message);
    }

    @Test
    void acceptsMissingFile(@TempDir Path directory) {
        assertThat(ConfigFile.read(directory.resolve("skep.conf"))).isEmpty();
    }

    @Test
    void rejectsBinaryFile(@TempDir Path directory) throws Exception {
        Path file = Files.write(directory.resolve("skep.conf"), new byte[] {(byte) 0xfc});

        assertThatThrownBy(() -> ConfigFile.read(file)).hasMessage(file + ":1: it is not UTF-8 text");
    }

    @Test
    void commentsOfTheShippedFileAreValidSettings() throws Exception {
        List<String> lines = Files.readAllLines(Path.of("src/main/dist/etc/skep.conf")).stream()
                .filter(line -> line.matches("#[a-z-]+ = .*"))
                .map(line -> line.substring(1))
                .toList();

        assertThat(lines).hasSizeGreaterThanOrEqualTo(SettingKey.values().length);
        assertThat(NodeConfigParser.of("1", ConfigFile.parse("skep.conf", lines))
                        .hostname())
                .isEqualTo("node1");
    }
}
