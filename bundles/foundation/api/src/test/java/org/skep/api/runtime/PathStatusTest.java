package org.skep.api.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PathStatusTest {
    @TempDir
    private Path directory;

    @Test
    void newFileSystemIsEmpty() throws IOException {
        Files.createFile(Files.createDirectory(directory.resolve("lost+found")).resolve("#12"));
        Path nested = Files.createDirectories(directory.resolve("a/b"));
        assertThat(PathStatus.of(directory)).isEqualTo(PathStatus.EMPTY);

        Files.createFile(nested.resolve("file"));

        assertThat(PathStatus.of(directory)).isEqualTo(PathStatus.PRESENT);
    }

    @Test
    void missingPathHasOnlyTheMountPointOfItsParent() {
        PathIdentity existing = PathIdentity.of(directory);

        assertThat(existing.inode()).isNotEmpty();
        assertThat(PathIdentity.of(directory.resolve("a/b"))).isEqualTo(new PathIdentity("", existing.mountPoint()));
        assertThat(PathIdentity.of(Path.of("/proc/self")).mountPoint()).isEqualTo("/proc");
    }
}
