package org.skep.store.generation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class GenerationTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Generation FIRST = Generation.parse("0b7e0c52-7a0c-4f0e-9d58-3f1c1d6c9a11");

    @Test
    void textOfEarlierVersionsIsUnchanged() {
        assertThat(FIRST.text()).isEqualTo("0b7e0c52-7a0c-4f0e-9d58-3f1c1d6c9a11");
        assertThat(Generation.parse("")).isEqualTo(Generation.NONE);
    }

    @Test
    void secondForceSupersedesFirstForceWhenClockIsBehind() {
        Generation once = Generation.parse(FIRST.force(NOW, "z").text());
        Generation twice = Generation.parse(once.force(Instant.EPOCH, "a").text());

        assertThat(once.supersedes(FIRST)).isTrue();
        assertThat(twice.supersedes(once)).isTrue();
        assertThat(once.supersedes(twice)).isFalse();
        assertThat(once.supersedes(once)).isFalse();
    }

    @Test
    void exactlyOneOfTwoSimultaneousForcesWins() {
        Generation one = FIRST.force(NOW, "a");
        Generation other = FIRST.force(NOW, "b");

        assertThat(one.supersedes(other)).isNotEqualTo(other.supersedes(one));
    }

    @Test
    void restoredCopyAndOriginalDoNotSupersedeEachOther() {
        Generation restored = Generation.parse("restored");

        assertThat(restored.force(NOW, "a").supersedes(FIRST)).isFalse();
        assertThat(FIRST.force(NOW, "a").supersedes(restored)).isFalse();
        assertThat(FIRST.force(NOW, "a").supersedes(Generation.NONE)).isFalse();
    }
}
