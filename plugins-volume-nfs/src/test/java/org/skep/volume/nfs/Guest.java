package org.skep.volume.nfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.mount.SystemMounter;
import org.skep.api.volume.VolumeDescription;

/** The checks that {@link RealMountIT} runs as root inside the guest, against the server at 10.98.7.1. */
final class Guest {

    private static final Path ROOT = Path.of("/tmp/state/mounts/nfs");
    private static final String SERVER = "10.98.7.1";

    private final NfsVolumeDriver driver = new NfsVolumeDriver(ROOT, new SystemMounter());

    private Guest() {}

    public static void main(String[] args) throws Exception {
        Guest guest = new Guest();
        guest.readsAndWrites();
        guest.survivesARestart();
        guest.mountsAsDockerDoes();
        guest.keepsTheVersionOfAVolumeInUse();
        guest.reportsWrongPath();
        guest.reportsUnreachableServer();
        guest.unmountsAfterServerDies();
        System.out.println("all guest checks passed");
    }

    private void readsAndWrites() throws Exception {
        VolumeDescription volume = volume("data", Map.of());
        Path path = driver.mount(volume, "task1");
        assertThat(mounts()).contains(path + " nfs4 ");
        assertThat(path.resolve("from-server")).hasContent("hello guest");
        Files.writeString(path.resolve("from-guest"), "hello server");
        assertThat(driver.mount(volume, "task2")).isEqualTo(path);
        driver.unmount(volume, "task1");
        assertThat(path.resolve("from-guest")).hasContent("hello server");
        driver.unmount(volume, "task2");
        assertThat(mounts()).doesNotContain(path.toString());
        assertThat(path).isEmptyDirectory();
        driver.remove(volume);
        assertThat(ROOT.resolve("data")).doesNotExist();
    }

    private void survivesARestart() throws Exception {
        VolumeDescription volume = volume("kept", Map.of("options", "soft,timeo=20"));
        Path path = driver.mount(volume, "task1");
        NfsVolumeDriver next = new NfsVolumeDriver(ROOT, new SystemMounter());
        assertThat(next.mount(volume, "task1")).isEqualTo(path);
        assertThat(mounts().lines().filter(line -> line.contains(path.toString())))
                .hasSize(1);
        try (var held = Files.newInputStream(path.resolve("from-server"))) {
            // The mount is detached even though a file is still open.
            next.unmount(volume, "task1");
            assertThat(mounts()).doesNotContain(path.toString());
            assertThat(held.read()).isEqualTo('h');
        }
    }

    private void mountsAsDockerDoes() throws Exception {
        NfsVolumeDriver withoutHelper = new NfsVolumeDriver(
                ROOT,
                new SystemMounter(
                        List.of("false"), List.of("umount"), Path.of("/proc/self/mountinfo"), Duration.ofMinutes(1)));
        List<VolumeDescription> volumes = List.of(
                direct("named", "my_nas", "/export", "nfsvers=4"),
                direct("numbered", SERVER, "/export/sub", "v4,"),
                direct("linked", SERVER, "/export/link", "nfsvers=4"),
                typeNfs4("typed"));
        for (VolumeDescription volume : volumes) {
            Path path = withoutHelper.mount(volume, "task1");
            assertThat(withoutHelper.mount(volume, "task2")).isEqualTo(path);
            assertThat(mounts()).containsPattern(path + " nfs4 \\S*vers=4.0");
        }
        for (VolumeDescription volume : volumes) {
            withoutHelper.unmount(volume, "task1");
            withoutHelper.unmount(volume, "task2");
        }

        // The server lacks the kernel's default version 3.
        VolumeDescription negotiated = direct("negotiated", SERVER, "/export", "");
        assertThat(driver.mount(negotiated, "task1").resolve("from-server")).hasContent("hello guest");
        driver.unmount(negotiated, "task1");
    }

    /** The type nfs4 means version 4.0, but an earlier release has mounted the volume with version 4.2. */
    private void keepsTheVersionOfAVolumeInUse() throws Exception {
        Path path = driver.mount(direct("used", SERVER, "/export", "vers=4.2"), "task1");
        NfsVolumeDriver upgraded = new NfsVolumeDriver(ROOT, new SystemMounter());
        VolumeDescription volume = typeNfs4("used");
        upgraded.unmount(volume, "task1");

        upgraded.mount(volume, "task2");
        assertThat(mounts()).containsPattern(path + " nfs4 \\S*vers=4.2");

        upgraded.unmount(volume, "task2");
        upgraded.remove(volume);
        upgraded.mount(volume, "task3");
        assertThat(mounts()).containsPattern(path + " nfs4 \\S*vers=4.0");
        upgraded.unmount(volume, "task3");
    }

    private static VolumeDescription typeNfs4(String name) {
        return new VolumeDescription(name, Map.of("server", SERVER, "path", "/export", "direct", "nfs4"));
    }

    private static VolumeDescription direct(String name, String server, String path, String options) {
        return new VolumeDescription(
                name, Map.of("server", server, "path", path, "options", options, "direct", "true"));
    }

    private void reportsWrongPath() {
        VolumeDescription volume =
                new VolumeDescription("wrong", Map.of("server", SERVER, "path", "/nowhere", "version", "4.2"));
        assertThatThrownBy(() -> driver.mount(volume, "task1"))
                .isInstanceOf(SkepException.class)
                .hasMessageStartingWith("cannot mount volume 'wrong' from 10.98.7.1:/nowhere: ")
                .hasMessageContaining("No such file or directory")
                .hasMessageNotContaining("\n");
    }

    private void reportsUnreachableServer() {
        assertThatThrownBy(() -> driver.mount(volume("dead", Map.of("options", "port=1")), "task1"))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("Connection refused")
                .hasMessageNotContaining("\n");
    }

    /** Runs last, because it takes the network down. */
    private void unmountsAfterServerDies() throws Exception {
        NfsVolumeDriver impatient = new NfsVolumeDriver(
                ROOT,
                new SystemMounter(
                        List.of("mount"), List.of("umount"), Path.of("/proc/self/mountinfo"), Duration.ofSeconds(5)));
        VolumeDescription volume = volume("dying", Map.of());
        Path path = impatient.mount(volume, "task1");
        assertThat(new ProcessBuilder("ip", "link", "set", "vec0", "down")
                        .start()
                        .waitFor())
                .isZero();
        impatient.unmount(volume, "task1");
        assertThat(mounts()).doesNotContain(path.toString());
    }

    private static VolumeDescription volume(String name, Map<String, String> more) {
        Map<String, String> options = new java.util.HashMap<>(more);
        options.putAll(Map.of("server", SERVER, "path", "//export/", "version", "4.2"));
        return new VolumeDescription(name, options);
    }

    private static String mounts() throws Exception {
        return Files.readString(Path.of("/proc/self/mounts"));
    }
}
