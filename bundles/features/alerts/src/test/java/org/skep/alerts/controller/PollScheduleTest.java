package org.skep.alerts.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class PollScheduleTest {

    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private final PollSchedule schedule = new PollSchedule();

    private void recordPolls(int... millis) {
        for (int duration : millis) {
            schedule.recordPoll(START, START.plusMillis(duration));
        }
    }

    private boolean isDueAfter(int seconds) {
        return schedule.isDue(START.plusSeconds(seconds));
    }

    @Test
    void limitsTheShareOfTime() {
        recordPolls(400, 400);

        assertThat(isDueAfter(19)).isFalse();
        assertThat(isDueAfter(20)).isTrue();
    }

    @Test
    void ignoresSingleSlowPoll() {
        recordPolls(1, 3_000);

        assertThat(isDueAfter(5)).isTrue();
    }

    @Test
    void limitsIntervalAndToleratesClockThatIsSetBack() {
        recordPolls(10_000, 10_000);

        assertThat(isDueAfter(60)).isTrue();
        assertThat(isDueAfter(-1)).isTrue();
    }
}
