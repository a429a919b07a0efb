package org.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code lib/skepd-gc}. */
class CollectorChoiceTest {

    @TempDir
    private Path state;

    @ParameterizedTest
    @CsvSource({
        "4096, store.db, 16, '', -XX:+UseSerialGC",
        "4096, store.db, 17, '', -XX:+UseG1GC",
        "4096, raft/snapshot, 17, '', -XX:+UseG1GC",
        "4096, other, 17, '', -XX:+UseSerialGC",
        "352, store.db, 17, '', -XX:+UseSerialGC",
        "8192, store.db, 0, '', -XX:+UseG1GC",
        "8192, store.db, 17, -Xmx256m, -XX:+UseSerialGC",
        "512, store.db, 0, -Dx=y -Xmx8g, -XX:+UseG1GC",
        "8192, store.db, 17, -XX:+UseZGC, ''"
    })
    void followsHeapAndState(int heap, String file, int mebibytes, String options, String expected) throws Exception {
        Files.createDirectory(state.resolve("raft"));
        try (RandomAccessFile data = new RandomAccessFile(state.resolve(file).toFile(), "rw")) {
            data.setLength((long) mebibytes << 20);
        }
        ProcessBuilder builder = new ProcessBuilder(
                        "src/main/dist/lib/skepd-gc", String.valueOf(heap), state.toString())
                .redirectErrorStream(true);
        builder.environment().put("SKEPD_OPTS", options);

        Process script = builder.start();
        String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(script.waitFor()).as(output).isZero();
        assertThat(output.strip().split(" ", -1)[0]).isEqualTo(expected);
    }
}
