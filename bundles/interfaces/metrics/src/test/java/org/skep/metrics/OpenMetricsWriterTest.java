package org.skep.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OpenMetricsWriterTest {

    @Test
    void labelsHaveNoControlCharacters() {
        assertThat(new OpenMetricsWriter()
                        .gauge("up", "Up")
                        .value(1, "stack", "a\u001b[2J\r\nb")
                        .finish())
                .contains("up{stack=\"a [2J \\nb\"} 1\n");
    }
}
