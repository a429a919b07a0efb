package org.skep.volumes.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.RSYNC;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.testing.Requires;

@Requires(RSYNC)
class BackupCopyTest {
    /** Lists everything that a snapshot records. */
    private static final String DESCRIBE =
            "find . -printf '%p %y %m %n %s %T@ %l\\n' | sed 's/\\( d [0-7]*\\) [0-9]* [0-9]*/\\1/' | sort; find . -type f -exec cksum {} + | sort";

    @TempDir
    Path root;

    private Path volume;
    private BackupCopy copy;

    @BeforeEach
    void createCopy() throws Exception {
        volume = Files.createDirectories(root.resolve("data/_data"));
        copy = new BackupCopy(volume);
        shell(volume, """
                for name in large linked ../../outside; do head -c 3000000 /dev/urandom >$name; done
                ln linked other; echo one >small; mkdir directory; echo a >directory/file; mkdir twin; echo b >twin/file; touch -r directory/file twin/file; ln -s ../../.. link
                """);
        copy.create();
        // Otherwise all files would count as changed, because they are so new.
        Files.setLastModifiedTime(
                root.resolve("data/_backup/started"),
                FileTime.from(copy.now().toInstant().plusSeconds(2)));
    }

    private static String shell(Path directory, String script) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cp -p large ../time; printf x | dd of=large bs=1 seek=2000000 conv=notrunc; printf yy | dd of=large conv=notrunc; touch -r ../time large",
                "cp -p small ../time; echo two >small; touch -r ../time small",
                "truncate -s 1500000 large",
                "truncate -s 9000000 large; echo end >>large",
                "rm other; head -c 3000000 /dev/urandom >other",
                "ln large small2; chmod 4750 large; mkfifo pipe; touch \"$(printf 'new\\n\\377')\"",
                "mv directory moved; mv large directory; rm small",
                "mv directory moved; mv twin directory; touch directory/new",
                "rm link; mkdir link; head -c 3000000 /dev/urandom >link/outside"
            })
    void updateAddsTheChangesSinceTheCopy(String change) throws Exception {
        byte[] outside = Files.readAllBytes(root.resolve("outside"));
        FileTime start = copy.now();
        shell(volume, change);
        assertThat(new ChangedFiles(volume, start).isEmpty()).isFalse();

        start = copy.now();
        copy.update();

        assertThat(shell(copy.data(), DESCRIBE)).isEqualTo(shell(volume, DESCRIBE));
        assertThat(new ChangedFiles(volume, start).isEmpty()).isTrue();
        assertThat(Arrays.equals(Files.readAllBytes(root.resolve("outside")), outside))
                .as("the file outside the copy is unchanged")
                .isTrue();
    }
}
