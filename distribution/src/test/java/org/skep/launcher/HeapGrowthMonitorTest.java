package org.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a JVM with the options of {@code lib/skepd-gc}. */
class HeapGrowthMonitorTest {

    private static final int CHUNK_BYTES = 64 << 10;
    private static final int LIVE_CHUNKS = 320;
    private static final int ALL_CHUNKS = 5_000;
    private static final long MAX_HEAP_BYTES = 128 << 20;

    @Test
    void heapShrinksAfterBuffersHaveBecomeGarbage(@TempDir Path state) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        "sh",
                        "-c",
                        "exec \"$0\" $(src/main/dist/lib/skepd-gc 2048 \"$1\") -Xms64m -Xmx2g \"$2\"",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        state.toString(),
                        Buffering.class.getName())
                .redirectErrorStream(true);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().remove("SKEPD_OPTS");

        Process jvm = builder.start();

        assertThat(Long.parseLong(jvm.inputReader().readAllLines().getLast())).isLessThan(MAX_HEAP_BYTES);
    }

    /** Passes data through a buffer that is larger than the young generation, and prints the heap's size. */
    static final class Buffering {

        private Buffering() {}

        static void main() throws InterruptedException {
            HeapGrowthMonitor.start();
            Queue<byte[]> buffer = new ArrayDeque<>();
            for (int chunk = 0; chunk < ALL_CHUNKS; chunk++) {
                buffer.add(new byte[CHUNK_BYTES]);
                if (buffer.size() > LIVE_CHUNKS) {
                    buffer.remove();
                }
            }
            long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
            while (Runtime.getRuntime().totalMemory() >= MAX_HEAP_BYTES && System.nanoTime() < deadline) {
                Thread.sleep(50);
            }
            System.out.println(Runtime.getRuntime().totalMemory());
        }
    }
}
