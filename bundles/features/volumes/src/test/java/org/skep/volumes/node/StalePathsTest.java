package org.skep.volumes.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.RSYNC;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.Requires;
import org.skep.api.util.ChildProcess;

@Requires(RSYNC)
class StalePathsTest {

    @TempDir
    Path source;

    @TempDir
    Path copy;

    private void write(String name, String content) throws Exception {
        Files.createDirectories(source.resolve(name).getParent());
        Files.setLastModifiedTime(Files.writeString(source.resolve(name), content), FileTime.fromMillis(0));
    }

    private void rsync() throws Exception {
        assertThat(ChildProcess.run(Rsync.local(source, copy).toArray(String[]::new))
                        .status())
                .isZero();
    }

    @Test
    void lastCopyHasChangesThatKeepTheSizeAndTheModificationTime() throws Exception {
        write("a b%", "old");
        write("current/file", "old");
        write("next/file", "new");
        Instant start = Instant.now();
        rsync();
        write("a b%", "new");
        Files.move(source.resolve("current"), source.resolve("previous"));
        Files.move(source.resolve("next"), source.resolve("current"));
        rsync();
        assertThat(copy.resolve("a b%")).hasContent("old");

        new StalePaths(copy).invalidate(new StalePaths(source).findSince(start));
        rsync();

        assertThat(copy.resolve("a b%")).hasContent("new");
        assertThat(copy.resolve("current/file")).hasContent("new");
    }
}
