package org.skep.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.api.testing.Requirement.ROOT;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.Exec;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.ExecSink;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.ResourceLimits;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.testing.RecordingExec;
import org.skep.api.testing.Requires;

/** Tests the exec behavior that is specific to the process runtime. */
class ProcessExecTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path stateDir;

    private ProcessRuntimeDriver driver;
    private TaskController task;

    @AfterEach
    void end() throws InterruptedException {
        task.kill();
        // The supervisor writes to the directory until the task has exited.
        task.exited().toCompletableFuture().join();
        driver.close();
    }

    private void run(ContainerConfig.Builder container) throws InterruptedException {
        driver = new ProcessRuntimeDriver(
                "0.1.0", stateDir.resolve("tasks"), stateDir.resolve("cgroup"), new ProcessSpec.LogSize(1 << 20, 3));
        task = driver.controller(new TaskDescription(
                "task",
                "web.1.task",
                "service",
                "web",
                "node",
                container
                        .command(List.of("sh", "-c", "while :; do sleep 0.1; done"))
                        .build(),
                ResourceLimits.NONE,
                List.of(),
                List.of(),
                Map.of()));
        task.prepare();
        task.start();
    }

    private static ExecOptions shell(String script) {
        return new ExecOptions(List.of("sh", "-c", script), List.of(), "", "", false, false);
    }

    @Test
    void inheritsTaskEnvironment() throws Exception {
        run(ContainerConfig.of("none").env(List.of("A=1")));
        RecordingExec recorded = new RecordingExec();
        task.exec(shell("echo $PWD $A $SKEP_TASK_NAME; test -t 1 || echo no terminal"), recorded);
        assertThat(recorded.awaitEnd(TIMEOUT)).isEqualTo("exit 0");
        assertThat(recorded.text(LogSink.Stream.STDOUT))
                .isEqualTo(stateDir.toRealPath().resolve("tasks/task/work") + " 1 web.1.task\nno terminal\n");
    }

    /** The command fills the pipe buffers and exits, and its output is read much later. */
    @Test
    @Tag("slow")
    void losesNothingToASlowReader() throws Exception {
        run(ContainerConfig.of("none"));
        String fill = "fcntl(STDOUT, F_SETFL, O_WRONLY | O_NONBLOCK); my $all = 0;"
                + " while (1) { vec(my $room = '', 1, 1) = 1; last unless select(undef, $room, undef, 0.5);"
                + " $all += syswrite(STDOUT, 'x' x 4096) // 0 }"
                + " open(my $out, '>', 'new'); print $out $all; close $out; rename 'new', 'all'";
        CountDownLatch read = new CountDownLatch(1);
        AtomicLong count = new AtomicLong();
        CompletableFuture<Integer> end = new CompletableFuture<>();
        task.exec(
                new ExecOptions(List.of("perl", "-MFcntl", "-e", fill), List.of(), "", "", false, false),
                new ExecSink() {
                    @Override
                    public void output(LogSink.Stream stream, byte[] data) {
                        try {
                            read.await();
                        } catch (InterruptedException e) {
                            throw new IllegalStateException(e);
                        }
                        count.addAndGet(data.length);
                    }

                    @Override
                    public void ended(int exitCode) {
                        end.complete(exitCode);
                    }

                    @Override
                    public void failed(String problem) {
                        end.completeExceptionally(new AssertionError(problem));
                    }
                });
        Path all = stateDir.resolve("tasks/task/work/all");
        eventually("the command has ended", () -> Files.exists(all));
        // Wait longer than the helper waits for output after the command exits.
        assertThatThrownBy(() -> end.get(4, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        read.countDown();
        assertThat(end.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isZero();
        assertThat(count).hasValue(Long.parseLong(Files.readString(all)));
    }

    @Test
    void allocatesTerminalOfRequestedSize() throws Exception {
        run(ContainerConfig.of("none"));
        RecordingExec recorded = new RecordingExec();
        Exec exec = task.exec(
                new ExecOptions(
                        List.of("sh", "-c", "test -t 0 && echo $TERM; read answer; stty size"),
                        List.of(),
                        "",
                        "",
                        true,
                        true),
                recorded);
        exec.resize(100, 30);
        exec.input("go\n".getBytes(StandardCharsets.UTF_8));
        assertThat(recorded.awaitEnd(TIMEOUT)).isEqualTo("exit 0");
        assertThat(recorded.text(LogSink.Stream.STDOUT).lines())
                // A terminal echoes input whenever it arrives.
                .containsExactlyInAnyOrder("xterm", "go", "30 100");
    }

    @Test
    void forwardsControlKeys() throws Exception {
        run(ContainerConfig.of("none"));
        RecordingExec recorded = new RecordingExec();
        Exec exec = task.exec(new ExecOptions(List.of("cat"), List.of(), "", "", true, true), recorded);
        exec.input("hi\n".getBytes(StandardCharsets.UTF_8));
        // Once from the terminal's echo, and once from the program, which shows that it is running.
        eventually(
                "the command runs", () -> recorded.text(LogSink.Stream.STDOUT).equals("hi\r\nhi\r\n"));
        exec.input(new byte[] {3});
        assertThat(recorded.awaitEnd(TIMEOUT)).isEqualTo("exit 130");
    }

    @Test
    void ignoresNoSignals() throws Exception {
        run(ContainerConfig.of("none"));
        RecordingExec recorded = new RecordingExec();
        task.exec(
                new ExecOptions(List.of("grep", "SigIgn", "/proc/self/status"), List.of(), "", "", false, false),
                recorded);
        assertThat(recorded.awaitEnd(TIMEOUT)).isEqualTo("exit 0");
        String ignored =
                recorded.text(LogSink.Stream.STDOUT).replaceFirst("SigIgn:", "").strip();
        // Signals above 31 are reserved by the C library.
        assertThat(Long.parseLong(ignored, 16) & 0x7fffffff).isZero();
    }

    @Test
    @Requires(ROOT)
    void switchesUserWithoutChangingFileOwners() throws Exception {
        run(ContainerConfig.of("none"));
        RecordingExec recorded = new RecordingExec();
        task.exec(
                new ExecOptions(
                        List.of("sh", "-c", "id -un; stat -c %U ."), List.of(), "nobody:nogroup", "", false, false),
                recorded);
        assertThat(recorded.awaitEnd(TIMEOUT)).isEqualTo("exit 0");
        assertThat(recorded.text(LogSink.Stream.STDOUT)).isEqualTo("nobody\nroot\n");
    }

    @Test
    @Requires(ROOT)
    void reportsUnknownUser() throws Exception {
        run(ContainerConfig.of("none"));
        RecordingExec recorded = new RecordingExec();
        task.exec(new ExecOptions(List.of("id"), List.of(), "no-such", "", false, false), recorded);
        assertThat(recorded.awaitEnd(TIMEOUT)).isEqualTo("failed: no user 'no-such' on this host");
    }

    @Test
    void killsCommandAndChildrenOnClose() throws Exception {
        run(ContainerConfig.of("none"));
        RecordingExec recorded = new RecordingExec();
        Exec exec = task.exec(
                shell("sleep 1000 & child=$!; setsid sh -c \"echo $$ $child \\$\\$; exec sleep 1000\" & wait"),
                recorded);
        eventually(
                "the command runs", () -> recorded.text(LogSink.Stream.STDOUT).endsWith("\n"));
        List<Long> processes = List.of(
                        recorded.text(LogSink.Stream.STDOUT).strip().split(" "))
                .stream()
                .map(Long::parseLong)
                .toList();
        exec.close();
        for (long process : processes) {
            eventually("the processes are killed", () -> !alive(process));
        }
        assertThat(recorded.isFinished()).isFalse();
    }

    /** Treats zombies as dead, because orphans are not always reaped. */
    private static boolean alive(long pid) {
        return ProcessHandle.of(pid)
                .filter(process -> process.info().command().isPresent())
                .isPresent();
    }

    @Test
    void countsAllProcessesOfATask() throws Exception {
        run(ContainerConfig.of("none"));
        eventually(
                "the task's shell and its children are counted",
                () -> task.usage().orElseThrow().processes() == 2);
    }

    @Test
    void rejectsExecInStoppedTask() throws Exception {
        run(ContainerConfig.of("none"));
        task.kill();
        task.exited().toCompletableFuture().join();
        assertThatThrownBy(() -> task.exec(shell("true"), new RecordingExec()))
                .isInstanceOf(SkepException.class)
                .hasMessage("task web.1.task is not running");
    }
}
