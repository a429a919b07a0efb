package org.skep.control.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ChangeSignalTest {

    @Test
    void timeoutDuringChangeKeepsOtherCallersWaiting() {
        ChangeSignal news = new ChangeSignal();
        long before = news.count();
        news.signal();

        assertThat(news.await(before, 0, 1)).isFalse();

        long patient = TimeUnit.MINUTES.toNanos(1);
        assertThat(news.await(news.count(), patient, 1)).isTrue();
        assertThat(news.await(news.count(), 0, 1)).isFalse();
        assertThat(news.await(news.count(), patient, 1))
                .as("no change since the timeout")
                .isFalse();
    }
}
