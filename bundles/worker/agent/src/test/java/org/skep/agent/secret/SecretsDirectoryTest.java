package org.skep.agent.secret;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.mount.Mounter;
import org.skep.api.mount.Origin;

class SecretsDirectoryTest implements Mounter {

    @TempDir
    Path run;

    private final Map<Path, Origin> mounts = new HashMap<>();

    @Override
    public void mount(Origin origin, Path directory) {
        assertThat(mounts.put(directory, origin)).isNull();
    }

    @Override
    public void unmount(Path directory) {
        mounts.remove(directory);
    }

    @Override
    public Optional<String> mounted(Path directory) {
        return Optional.ofNullable(mounts.get(directory)).map(Origin::source);
    }

    private SecretsDirectory secrets(String propagation) throws Exception {
        run = run.toRealPath();
        Path table = Files.writeString(
                run.resolve("mountinfo"),
                "1 0 8:1 / / rw shared:1 - ext4 /dev/sda1 rw\n2 1 0:2 / %s rw %s - tmpfs tmpfs rw\n"
                        .formatted(run, propagation));
        return new SecretsDirectory(() -> run, "node", Optional.of(new UnswappedMount(this, table)));
    }

    @Test
    void mountsTheDirectoryWithoutSwapWhileItHasTasks() throws Exception {
        SecretsDirectory secrets = secrets("shared:2");
        secrets.open();
        assertThat(mounts.get(secrets.open()).options()).contains("noswap");

        secrets.retain(Set.of());
        assertThat(mounts).isEmpty();
    }

    @Test
    void doesNotHideTheFilesOfRunningTasks() throws Exception {
        Files.createDirectory(run.resolve("skep-node"));
        secrets("shared:2").open();
        assertThat(mounts).isEmpty();
    }

    @Test
    void doesNotMountWhereTheEngineWouldNotSeeTheFiles() throws Exception {
        secrets("master:2").open();
        assertThat(mounts).isEmpty();
    }
}
