package org.skep.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FailureTextTest {

    @Test
    void keepsOnlyKnownPhrases() {
        assertThat(FailureText.describe(
                        "task: non-zero exit (1): unhealthy container: db://app:hunter2@db", "service ps"))
                .isEqualTo("non-zero exit (1), unhealthy; see \"service ps\"");
        assertThat(FailureText.describe("exit code 123456", "service ps")).isEqualTo("see \"service ps\"");
    }
}
