package org.skep.api.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

@Timeout(60)
class TimeoutOptionTest {

    private static TimeoutOption timeout(String value) {
        return CommandLine.populateCommand(new TimeoutOption(), "--timeout", value);
    }

    private static void assertTimesOut(TimeoutOption.Action wait) {
        assertThatThrownBy(() -> timeout("1ms").await("service web", "service ps web", wait))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.line())
                                .isEqualTo(
                                        "timed out after 1ms while waiting for service web; the operation continues in the background"
                                                + " (use \"service ps web\" to check progress)"));
        assertThat(Thread.interrupted())
                .as("the next command of the session is interrupted")
                .isFalse();
    }

    @Test
    void endsAWait() {
        assertTimesOut(new CountDownLatch(1)::await);
    }

    @Test
    void waitThatReturnsAfterTheInterruptIsNoSuccess() {
        assertTimesOut(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        });
    }

    @Test
    void passesOnResultsErrorsAndCtrlC() throws InterruptedException {
        assertThat(timeout("1h").call("a", "b", () -> "result")).isEqualTo("result");
        assertThatThrownBy(() -> timeout("1h").await("a", "b", () -> {
                    throw SkepException.state("NOT_CONVERGED", "failed", "");
                }))
                .hasMessage("failed");
        assertThatThrownBy(() -> timeout("1h").await("a", "b", () -> {
                    throw new StillRunning("detached");
                }))
                .isInstanceOf(StillRunning.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0s", "30", "-1s"})
    void rejectsInvalidDurations(String value) {
        assertThatThrownBy(() -> timeout(value))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("use a duration");
    }

    @Test
    void abortedOperationNamesTheNextStep() {
        TimeoutOption.Query<String> blocks = () -> new LinkedBlockingQueue<String>().take();
        assertThatThrownBy(() -> timeout("1ms").callOrAbort("the hosts", "try again", blocks))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.line())
                                .isEqualTo("timed out after 1ms while waiting for the hosts (try again)"));
        assertThatThrownBy(() -> timeout("1ms").callOrAbort("the hosts", "try again", () -> {
                    try {
                        return blocks.run();
                    } catch (InterruptedException e) {
                        throw new StillRunning("services are stopped");
                    }
                }))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.hint()).isEqualTo("services are stopped"));
    }
}
