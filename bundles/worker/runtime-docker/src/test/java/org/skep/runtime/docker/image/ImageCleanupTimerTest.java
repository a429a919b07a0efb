package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImageCleanupTimerTest {

    private static final String IMAGE = "sha256:" + "1".repeat(64);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repeatsTheCleanupAfterAnImageIsRecorded(boolean beforeStart, @TempDir Path directory)
            throws InterruptedException {
        PulledImages records = new PulledImages(directory);
        if (beforeStart) {
            records.add(IMAGE, "web");
        }
        Semaphore runs = new Semaphore(0);
        ImageCleanupTimer timer =
                new ImageCleanupTimer(Optional.of(records), pulled -> runs.release(), Duration.ofMillis(1));
        try {
            if (!beforeStart) {
                timer.pulledImages().orElseThrow().add(IMAGE, "web");
            }

            assertThat(runs.tryAcquire(2, 1, TimeUnit.MINUTES)).isTrue();
        } finally {
            timer.close();
        }
    }
}
