package org.skep.alerts.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class SilenceTest {

    private static boolean matches(String pattern, String name) {
        return new Silence(pattern, Instant.EPOCH, "ann", "").matches(name);
    }

    @Test
    void matchesWholeName() {
        assertThat(matches("node-down/host1", "node-down/host1")).isTrue();
        assertThat(matches("node-down/host1", "node-down/host12")).isFalse();
        assertThat(matches("node-down/host.", "node-down/host1")).isFalse();
    }

    @Test
    void matchesWildcards() {
        assertThat(matches("*", "crash-loop/shop_web")).isTrue();
        assertThat(matches("*/shop_*", "crash-loop/shop_web")).isTrue();
        assertThat(matches("*/shop_*", "crash-loop/blog_web")).isFalse();
        assertThat(matches("node-*", "crash-loop/node-exporter")).isFalse();
        assertThat(matches("a/b*b", "a/b")).isFalse();
    }
}
