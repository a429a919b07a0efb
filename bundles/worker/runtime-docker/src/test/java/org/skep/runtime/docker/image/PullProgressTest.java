package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.SkepException;

class PullProgressTest {

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);

    private final PullProgress progress = new PullProgress(IDLE_TIMEOUT, IDLE_TIMEOUT);

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void timesOutWhenProgressRepeats() throws Exception {
        ScheduledExecutorService engine = Executors.newSingleThreadScheduledExecutor();
        JsonNode item = item("a", "Downloading", 3_000_000);
        engine.scheduleAtFixedRate(() -> progress.onNext(item), 0, 20, TimeUnit.MILLISECONDS);
        try {
            assertThatThrownBy(() -> progress.await("one:1"))
                    .isInstanceOf(SkepException.class)
                    .hasMessageEndingWith("no progress for 1 s");
        } finally {
            engine.shutdownNow();
        }
    }

    @Test
    void allowsMoreTimeForExtraction() throws Exception {
        progress.onNext(item("latest", "Pulling from one", 0));
        progress.onNext(item("a", "Pulling fs layer", 0));
        progress.onNext(item("b", "Already exists", 0));
        assertThat(progress.timeout()).isEqualTo(IDLE_TIMEOUT);
        progress.onNext(item("a", "Downloading", 10));
        assertThat(progress.timeout()).isEqualTo(IDLE_TIMEOUT);
        progress.onNext(item("a", "Download complete", 0));
        assertThat(progress.timeout()).isGreaterThan(Duration.ofMinutes(10));
        progress.onNext(item("c", "Retrying in 1 second", 0));
        assertThat(progress.timeout()).isEqualTo(IDLE_TIMEOUT);
    }

    private static JsonNode item(String layer, String status, long current) throws JsonProcessingException {
        return new ObjectMapper()
                .readValue(
                        "{\"id\":\"" + layer + "\",\"status\":\"" + status + "\",\"progressDetail\":{\"current\":"
                                + current + "}}",
                        JsonNode.class);
    }
}
