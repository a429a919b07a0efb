package org.skep.api.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemMounterTest {

    @TempDir
    Path scratch;

    @Test
    void putsTheReasonOnOneLine() {
        assertThatThrownBy(() -> mounter("echo 'mount.nfs: Connection refused'; echo; echo more >&2; exit 32")
                        .mount(nas("soft"), scratch))
                .isInstanceOf(Mounter.MountException.class)
                .hasMessage("mount.nfs: Connection refused; more");
        assertThatThrownBy(() -> mounter("exit 5").mount(nas("soft"), scratch)).hasMessage("exit status 5");
    }

    @Test
    void passesAllArguments() throws Exception {
        Path seen = scratch.resolve("seen");
        mounter("echo \"$@\" >" + seen).mount(nas("vers=4", "soft"), Path.of("/mnt/d"));
        assertThat(seen).hasContent("-t nfs -o vers=4,soft nas:/x /mnt/d");
    }

    @Test
    void timesOut() {
        assertThatThrownBy(() -> mounter("sleep 60").mount(nas("soft"), scratch))
                .hasMessage("no answer in 0 s");
    }

    @Test
    void reportsMissingProgram() {
        SystemMounter mounter = new SystemMounter(
                List.of("/no/such/mount"), List.of("false"), scratch.resolve("info"), Duration.ofMinutes(1));
        assertThatThrownBy(() -> mounter.mount(nas("soft"), scratch))
                .isInstanceOf(Mounter.MountException.class)
                .hasMessageContaining("cannot run /no/such/mount");
    }

    @Test
    void readsMountTable() throws Exception {
        Files.writeString(scratch.resolve("info"), """
                22 1 0:21 / / rw - ext4 /dev/sda rw
                30 22 0:40 / /mnt/my\\040data rw,relatime shared:1 - nfs4 10.0.0.1:/export rw,vers=4.2
                """);
        assertThat(mounter("true").mounted(Path.of("/mnt/my data"))).contains("10.0.0.1:/export");
        assertThat(mounter("true").mounted(Path.of("/mnt/other"))).isEmpty();
    }

    @Test
    void readsMountTableWithInvalidUtf8() throws Exception {
        Files.writeString(scratch.resolve("info"), """
                40 22 8:17 / /media/B\u00fccher\r rw - vfat /dev/sdb1 rw
                30 22 0:40 / /mnt/d rw,relatime shared:1 - nfs4 nas:/a\\043b rw
                """, StandardCharsets.ISO_8859_1);
        assertThat(mounter("true").mounted(Path.of("/mnt/d"))).contains("nas:/a#b");
    }

    @Test
    void ignoresUnmountOfUnmountedDirectory() throws Exception {
        Files.writeString(scratch.resolve("info"), "");
        assertThatCode(() -> mounter("exit 1").unmount(Path.of("/mnt/d"))).doesNotThrowAnyException();
    }

    private static Origin nas(String... options) {
        return new Origin("nfs", "nas:/x", List.of(options));
    }

    private SystemMounter mounter(String script) {
        List<String> shell = List.of("sh", "-c", script, "sh");
        return new SystemMounter(
                shell, shell, scratch.resolve("info"), Duration.ofMillis(script.startsWith("sleep") ? 300 : 60_000));
    }
}
