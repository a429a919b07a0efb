package org.skep.volumes.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.runtime.ProcessTree;

class TaskPauserTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path state;

    private Process supervisor;

    @BeforeEach
    void startTask() throws IOException {
        supervisor = new ProcessBuilder("sh", "-c", "sh -c 'sleep 600 & echo; wait' & wait").start();
        assertThat(supervisor.getInputStream().read()).isPositive();
    }

    @AfterEach
    void endTask() {
        supervisor.descendants().forEach(ProcessHandle::destroyForcibly);
        supervisor.destroyForcibly();
    }

    private long countStopped() {
        return supervisor
                .descendants()
                .filter(process -> read(process).contains("State:\tT"))
                .count();
    }

    private static String read(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), "status"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void pause(Duration limit, Optional<Duration> healthMargin, TaskPauser.Work work)
            throws IOException, InterruptedException {
        new TaskPauser(state).whilePaused(List.of(new ProcessTree(supervisor.pid(), healthMargin)), limit, work);
    }

    private ProcessHandle script() {
        return ProcessHandle.current()
                .children()
                .filter(child -> child.info().command().orElse("").endsWith("perl"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void pausesAllDescendantsOnlyDuringTheWork() throws Exception {
        List<Long> stopped = new ArrayList<>();
        pause(LONG, Optional.empty(), requirePaused -> stopped.add(countStopped()));

        assertThat(stopped).containsExactly(2L);
        assertThat(countStopped()).isZero();
        assertThat(state).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"300, 60000, within 300ms", "60000, 400, could exceed a health check's timeout"})
    void tasksContinueAtTheLimitAlthoughTheWorkHangs(long limit, long healthMargin, String message) {
        assertThatThrownBy(() ->
                        pause(Duration.ofMillis(limit), Optional.of(Duration.ofMillis(healthMargin)), requirePaused -> {
                            while (countStopped() > 0) {
                                Thread.sleep(10);
                            }
                        }))
                .hasMessageContaining(message);
        assertThat(countStopped()).isZero();
    }

    @Test
    void resumesTheTasksIfTheScriptIsKilled() {
        assertThatThrownBy(() -> pause(LONG, Optional.empty(), requirePaused -> script().destroyForcibly()))
                .hasMessageContaining("cannot pause");
        assertThat(countStopped()).isZero();
    }

    @Test
    void nextStartResumesTheTasksIfTheDaemonAndTheScriptWereKilled() {
        List<Long> stopped = new ArrayList<>();
        assertThatThrownBy(() -> pause(LONG, Optional.empty(), requirePaused -> {
                    script().destroyForcibly();
                    stopped.add(countStopped());
                    new TaskPauser(state).resumeAbandonedTasks();
                    stopped.add(countStopped());
                }))
                .hasMessageContaining("cannot pause");
        assertThat(stopped).containsExactly(2L, 0L);
    }
}
