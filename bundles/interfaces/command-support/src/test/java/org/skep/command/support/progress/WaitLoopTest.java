package org.skep.command.support.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.command.StillRunning;

class WaitLoopTest {

    private long seconds;

    private WaitLoop<Long> loop() {
        return new WaitLoop<>(() -> seconds, state -> seconds++);
    }

    @Test
    void reportsEveryStateIncludingTheLast() throws InterruptedException {
        List<Long> states = new ArrayList<>();
        assertThat(loop().progress(states::add).until(state -> state == 2)).isEqualTo(2);
        assertThat(states).containsExactly(0L, 1L, 2L);
    }

    @Test
    void returnsTheStateAtTheDeadline() throws InterruptedException {
        WaitLoop<Long> loop = loop().deadline(() -> Instant.ofEpochSecond(seconds), Instant.ofEpochSecond(3));
        assertThat(loop.until(state -> state == 10)).isEqualTo(3);
    }

    @Test
    void interruptionDetachesOnlyWithAMessage() {
        WaitLoop<Long> loop = new WaitLoop<>(() -> seconds, state -> {
            throw new InterruptedException();
        });
        assertThatThrownBy(() -> loop.until(state -> false)).isExactlyInstanceOf(InterruptedException.class);
        assertThatThrownBy(() -> loop.detachedMessage("continues").until(state -> false))
                .isInstanceOf(StillRunning.class)
                .hasMessage("continues");
    }
}
