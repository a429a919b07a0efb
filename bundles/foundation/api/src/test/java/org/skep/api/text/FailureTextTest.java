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

    @Test
    void namesTheSubjectOfANodeThatIsDownOrRemoved() {
        assertThat(FailureText.describe("the data of volume db is on node host5, which was removed; join it", "x"))
                .isEqualTo("node host5 was removed; see \"x\"");
        assertThat(FailureText.describe("no suitable node (the data is on node db.lan, which is down)", "x"))
                .isEqualTo("no suitable node, node db.lan is down; see \"x\"");
    }
}
