package org.skep.volume.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Requirement.MOUNTS;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.mount.SystemMounter;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.testing.FakeMounter;
import org.skep.api.testing.Requires;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/** Tests volumes that use Docker's options {@code --opt type=… --opt o=… --opt device=…}. */
class MountOptionsTest {

    @TempDir
    Path stateDir;

    private final FakeMounter mounter = new FakeMounter();
    private LocalVolumeDriver driver;

    /** A fake NFS driver that records its calls. */
    private static final class Nfs implements VolumeDriver {
        private final List<VolumeDescription> mounted = new ArrayList<>();

        @Override
        public void validate(Map<String, String> options) {
            if (options.get("server").equals("-")) {
                throw SkepException.user("VOLUME_OPTION_INVALID", "invalid server '-'", "");
            }
        }

        @Override
        public Path mount(VolumeDescription volume, String taskId) {
            mounted.add(volume);
            return Path.of("/nfs", volume.name());
        }

        @Override
        public void unmount(VolumeDescription volume, String taskId) {
            mounted.remove(volume);
        }

        @Override
        public void remove(VolumeDescription volume) {
            // Data on the server is never deleted.
        }
    }

    @BeforeEach
    void open() {
        driver = new LocalVolumeDriver(stateDir, mounter);
    }

    @Test
    void bindsExistingDirectoryAndNeverDeletesIt() throws Exception {
        Path files = Files.createDirectory(stateDir.resolve("files"));
        Files.writeString(files.resolve("a"), "kept");
        VolumeDescription volume = volume("type=none", "o=bind", "device=" + files);
        driver.validate(volume.options());
        assertThat(driver.mount(volume, "task1")).isEqualTo(files);
        driver.unmount(volume, "task1");
        driver.remove(volume);
        assertThat(files.resolve("a")).hasContent("kept");
        assertThat(mounter.mounts).isEmpty();
    }

    @Test
    void doesNotCreateMissingDirectory() {
        Path missing = stateDir.resolve("missing");
        assertThatThrownBy(() -> driver.mount(volume("type=none", "o=bind", "device=" + missing), "task1"))
                .isInstanceOf(SkepException.class)
                .hasMessage("cannot mount volume 'data': this node has no directory " + missing);
        assertThat(missing).doesNotExist();
    }

    @Test
    void mountsTmpfsWhileTasksUseIt() throws Exception {
        VolumeDescription volume = volume("type=tmpfs", "o=size=100m,uid=1000", "device=tmpfs");
        Path path = driver.mount(volume, "task1");
        assertThat(driver.mount(volume, "task2")).isEqualTo(path);
        assertThat(mounter.mounts).singleElement().satisfies(origin -> {
            assertThat(origin.type()).isEqualTo("tmpfs");
            assertThat(origin.options()).containsExactly("size=100m", "uid=1000");
        });
        driver.unmount(volume, "task1");
        assertThat(mounter.table).containsKey(path);
        driver.unmount(volume, "task2");
        assertThat(mounter.table).isEmpty();
        driver.remove(volume);
        assertThat(path).doesNotExist();
    }

    @Test
    @Requires(MOUNTS)
    void mountsRealTmpfs() throws Exception {
        VolumeDriver real = new LocalVolumeDriver(stateDir, new SystemMounter());
        VolumeDescription volume = volume("type=tmpfs", "o=size=1m,mode=0700");
        Path path = real.mount(volume, "task1");
        try {
            assertThat(Files.getFileStore(path).type()).isEqualTo("tmpfs");
            assertThat(Files.getFileStore(path).getTotalSpace()).isEqualTo(1 << 20);
            Files.writeString(path.resolve("a"), "gone soon");
        } finally {
            real.unmount(volume, "task1");
        }
        assertThat(path).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "addr=10.0.0.1,rw | :/export | 10.0.0.1 | rw",
                "addr=10.0.0.1,nfsvers=4,soft | :/export | 10.0.0.1 | nfsvers=4,soft",
                "addr=nas | nas:/export | nas | ''",
                "rw | nas:/export | nas | rw",
                "rw | [fd20::1]:/export | fd20::1 | rw"
            })
    void delegatesNfsVolumesToNfsDriver(String o, String device, String server, String options) throws Exception {
        Nfs nfs = new Nfs();
        driver.bindNfs(nfs);
        VolumeDescription volume = volume("type=nfs", "o=" + o, "device=" + device);
        driver.validate(volume.options());
        assertThat(driver.mount(volume, "task1")).isEqualTo(Path.of("/nfs/data"));
        Map<String, String> expected = new HashMap<>(Map.of("server", server, "path", "/export", "direct", "true"));
        if (!options.isEmpty()) {
            expected.put("options", options);
        }
        assertThat(nfs.mounted).containsExactly(new VolumeDescription("data", expected));
        driver.unmount(volume, "task1");
        assertThat(nfs.mounted).isEmpty();
    }

    @Test
    void passesTheTypeNfs4ToNfsDriver() throws Exception {
        Nfs nfs = new Nfs();
        driver.bindNfs(nfs);
        driver.mount(volume("type=nfs4", "o=addr=nas", "device=:/export"), "task1");
        assertThat(nfs.mounted.get(0).options()).containsEntry("direct", "nfs4");
    }

    @Test
    void nfsVolumeWaitsForNfsDriver() {
        VolumeDescription volume = volume("type=nfs", "o=addr=nas", "device=:/export");
        assertThatThrownBy(() -> driver.mount(volume, "task1"))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo(RuntimeDriver.UNAVAILABLE))
                .hasMessageContaining("no volume driver nfs");
        Nfs nfs = new Nfs();
        driver.bindNfs(nfs);
        assertThatCode(() -> driver.mount(volume, "task1")).doesNotThrowAnyException();
        driver.unbindNfs(nfs);
        assertThatThrownBy(() -> driver.unmount(volume, "task1")).isInstanceOf(SkepException.class);
    }

    @Test
    void leavesOtherTypesToTheEngine() {
        VolumeDescription volume = volume("type=cifs", "device=//nas/x");

        assertThatCode(() -> driver.validate(volume.options())).doesNotThrowAnyException();
        assertThatThrownBy(() -> driver.mount(volume, "task1"))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.line()).contains("requires the runtime docker"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "o=rw | needs the option 'type'",
                "type=cifs | invalid type 'cifs'",
                "type=none device=/srv | invalid o ''",
                "type=none o=bind | invalid device ''",
                "type=none o=bind device=srv | invalid device 'srv'",
                "type=none o=bind,ro device=/srv | invalid o 'ro'",
                "type=tmpfs o=size=much | invalid o 'size=much'",
                "type=tmpfs o=size=1m,,rw | invalid o ''",
                "type=nfs o=addr=nas device=/export | invalid device '/export'",
                "type=nfs o=rw device=:/export | invalid o 'rw'",
                "type=nfs o=addr=- device=:/export | invalid server '-'"
            })
    void reportsInvalidOptions(String line) {
        driver.bindNfs(new Nfs());
        String[] parts = line.split(" \\| ");
        assertThatThrownBy(() -> driver.validate(volume(parts[0].split(" ")).options()))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining(parts[1]);
    }

    private static VolumeDescription volume(String... options) {
        Map<String, String> all = new HashMap<>();
        for (String option : options) {
            int end = option.indexOf('=');
            all.put(option.substring(0, end), option.substring(end + 1));
        }
        return new VolumeDescription("data", all);
    }
}
