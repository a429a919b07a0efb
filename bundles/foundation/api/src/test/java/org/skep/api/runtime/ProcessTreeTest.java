package org.skep.api.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProcessTreeTest {
    @Test
    void marginLeavesTheUsualDurationOfACheck() {
        Duration timeout = Duration.ofSeconds(5);

        assertThat(ProcessTree.healthMargin(timeout, List.of())).isEqualTo(timeout);
        assertThat(ProcessTree.healthMargin(
                        timeout, Stream.of(3, 5, 2).map(Duration::ofSeconds).toList()))
                .isEqualTo(Duration.ofSeconds(2));
        assertThat(ProcessTree.healthMargin(timeout, List.of(Duration.ofSeconds(6))))
                .isZero();
    }
}
