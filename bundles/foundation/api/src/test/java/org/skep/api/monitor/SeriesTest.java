package org.skep.api.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeriesTest {

    @Test
    void sparklineShowsPeaksZerosAndGaps() {
        double none = Double.NaN;
        Series series =
                new Series(Instant.EPOCH, Duration.ofSeconds(1), List.of(0.0, 0.0, none, none, 0.0, 700.0, 1.0, none));

        assertThat(series.sparkline(4)).isEqualTo("▁·█▂");
        assertThat(series.last()).isEqualTo(1);
        assertThat(Series.EMPTY.sparkline(4)).isEmpty();
    }
}
