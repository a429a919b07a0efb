package org.skep.ingress.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.skep.ingress.traffic.RevisionTrafficQuery.Period;

class ErrorComparisonTest {
    private final List<Period> periods = new ArrayList<>();

    /** Adds a period after the earlier periods. */
    private void then(long oldRequests, long oldErrors, long newRequests, long newErrors) {
        periods.add(new Period(100 - periods.size(), oldRequests, oldErrors, newRequests, newErrors));
    }

    private boolean fails() {
        return ErrorComparison.of(periods).exceeds(2);
    }

    @Test
    void failsAfterFiveErrorsOfBrokenRevision() {
        then(400, 4, 0, 0);
        then(80, 1, 4, 4);
        assertThat(fails()).isFalse();
        then(20, 0, 1, 1);
        assertThat(fails()).isTrue();
        assertThat(ErrorComparison.of(periods).describe("failed"))
                .isEqualTo("the new tasks failed 100.0% of 5 requests, and the old tasks 1.0% of 100");
    }

    @Test
    void comparesWithEarlierRequestsIfRevisionsDoNotOverlap() {
        then(60, 0, 0, 0);
        then(0, 0, 5, 5);
        assertThat(fails()).isTrue();
    }

    @Test
    void acceptsMissingTraffic() {
        assertThat(fails()).isFalse();
        then(0, 0, 100, 100);
        assertThat(fails()).isFalse();
    }

    @Test
    void acceptsDifferenceWithinMargin() {
        then(100_000, 1_000, 100_000, 2_900);
        assertThat(fails()).isFalse();
        then(100_000, 1_000, 100_000, 3_900);
        assertThat(fails()).isTrue();
    }

    @Test
    void acceptsOutageThatBeginsWhileShareOfNewTasksGrows() {
        then(4_000, 0, 0, 0);
        then(3_000, 0, 100, 0);
        then(100, 100, 300, 300);
        then(0, 0, 400, 400);
        assertThat(fails()).isFalse();
    }

    @Test
    void acceptsEqualRevisionsWithRandomErrors() {
        Random random = new Random(1);
        for (int release = 0; release < 2_000; release++) {
            periods.clear();
            for (int i = 0; i < 15; i++) {
                then(
                        300,
                        random.doubles(300).filter(x -> x < 0.01).count(),
                        20,
                        random.doubles(20).filter(x -> x < 0.01).count());
                assertThat(fails()).as("release %d", release).isFalse();
            }
        }
    }
}
