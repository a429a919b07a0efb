package org.skep.runtime.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.Exec;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskExit;
import org.skep.api.testing.RecordingExec;
import org.skep.api.testing.RecordingSink;
import org.skep.api.testing.Requires;
import org.skep.runtime.docker.client.EngineClient;

/** Tests tasks that fail to start, exit immediately, ignore signals or flood their log. */
@Requires(RUNNING_ENGINE)
class MisbehavingTasksTest {

    private static final String NODE = "hard" + UUID.randomUUID().toString().substring(0, 8);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static EngineClient client;
    private static DockerRuntime runtime;

    private TaskController task;

    @BeforeAll
    static void connect() {
        client = LocalEngine.client();
        runtime = DockerRuntime.of(client, LocalEngine.ADDRESS, Optional.of(new SwarmMembership(NODE, "cluster")));
    }

    @AfterAll
    static void disconnect() throws InterruptedException {
        runtime.close();
        client.deactivate();
    }

    @AfterEach
    void remove() {
        task.remove();
    }

    private void create(ContainerConfig.Builder container) {
        task = runtime.controller(TaskBuilder.of(container).on(NODE));
    }

    private void run(String script, Duration grace) throws InterruptedException {
        create(ContainerConfig.of("busybox:latest")
                .args(java.util.List.of("sh", "-c", script))
                .stopGracePeriod(grace));
        task.prepare();
        task.start();
    }

    @Test
    void reportsInvalidExecutableInOneLine() throws Exception {
        create(ContainerConfig.of("busybox:latest").command(java.util.List.of("/etc/passwd")));
        task.prepare();
        assertThatThrownBy(task::start)
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("permission denied")
                .hasMessageNotContaining("\n");
    }

    @Test
    void reportsImmediateExit() throws Exception {
        run("exit 7", Duration.ofSeconds(10));
        assertThat(task.exited().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo(new TaskExit(7, ""));
    }

    @Test
    void killsTaskThatIgnoresStopSignal() throws Exception {
        run("trap '' TERM; echo deaf; while :; do sleep 0.1; done", Duration.ofSeconds(1));
        eventually("the task ignores the stop signal", () -> {
            RecordingSink sink = new RecordingSink();
            task.logs(new LogOptions(false, -1, Instant.MIN, true, true), sink);
            sink.awaitEnd(TIMEOUT);
            return sink.texts().contains("deaf");
        });
        task.stop();
        assertThat(task.exited().toCompletableFuture().join().code()).isEqualTo(137);
    }

    /** There is no read-ahead, so a stalled reader blocks the engine instead of filling this JVM's memory. */
    @Test
    void doesNotBufferUnreadLogOutput() throws Exception {
        run("head -c 20000000 /dev/zero | tr '\\0' 'x' | fold -w 999", Duration.ofSeconds(10));
        AtomicLong bytes = new AtomicLong();
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        CompletableFuture<String> end = new CompletableFuture<>();
        task.logs(new LogOptions(true, -1, Instant.MIN, true, true), new LogSink() {
            @Override
            public void line(Instant time, Stream stream, byte[] data) {
                bytes.addAndGet(data.length);
                first.countDown();
                try {
                    goOn.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }

            @Override
            public void end(String problem) {
                end.complete(problem);
            }
        });
        first.await();
        assertThat(task.exited().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo(new TaskExit(0, ""));
        assertThat(bytes.get()).isLessThan(2000);
        goOn.countDown();
        assertThat(end.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEmpty();
        assertThat(bytes.get()).isGreaterThanOrEqualTo(20_000_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read line", "cat; :", "cat | (cat; : >/committed)"})
    void killsAnExecBeforeItsInputEnds(String reader) throws Exception {
        run("sleep 1000", Duration.ZERO);
        for (int attempt = 0; attempt < 5; attempt++) {
            RecordingExec output = new RecordingExec();
            Exec exec = task.exec(shell("(sleep 0.1; echo reading) & " + reader + "; : >/committed"), output);
            eventually(
                    "the command reads",
                    () -> !output.text(LogSink.Stream.STDOUT).isEmpty());
            exec.close();
        }

        RecordingExec check = new RecordingExec();
        task.exec(shell("while ps | grep -q '[r]eading'; do sleep 0.1; done; ls /"), check);
        check.awaitEnd(TIMEOUT);
        assertThat(check.text(LogSink.Stream.STDOUT)).contains("bin").doesNotContain("committed");
    }

    private static ExecOptions shell(String script) {
        return new ExecOptions(
                List.of("sh", "-c", script), List.of(), "", "", /* input= */ true, /* terminal= */ false);
    }
}
