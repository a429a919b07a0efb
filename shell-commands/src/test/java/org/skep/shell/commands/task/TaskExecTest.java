package org.skep.shell.commands.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.FakeTaskAccess;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Service;
import org.skep.protocol.TaskState;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.WindowSize;

class TaskExecTest {

    private final FakeControl control = new FakeControl();
    private final FakeTaskAccess reach = control.taskAccess;
    private final FakeSession session = new FakeSession();

    private Outcome run(String... words) {
        return CommandRunner.run(new TaskExec(control), session, words);
    }

    @Test
    void returnsCommandExitStatus() {
        reach.stdout = "a\n";
        reach.stderr = "b\n";
        reach.status = 3;
        assertThat(run("web.1", "ls", "-l", "--", "-i")).isEqualTo(Outcome.exit(3));
        assertThat(session.stdout()).isEqualTo("a\n");
        assertThat(session.stderr()).isEqualTo("b\n");
        assertThat(reach.started)
                .containsExactly(ExecStart.newBuilder()
                        .setTaskId("web.1")
                        .addAllCommand(Arrays.asList("ls", "-l", "--", "-i"))
                        .build());
        assertThat(reach.users.get(0).getUser()).isEqualTo("ada");
    }

    @Test
    void resolvesServiceToItsOnlyTask() {
        Service db = Fakes.service("db", 1);
        control.services.add(db);
        control.tasks.add(Fakes.task(db, 1, 1, TaskState.FAILED));
        assertThatThrownBy(() -> run("db", "id")).hasMessage("service db has no running task");

        control.tasks.add(Fakes.task(db, 2, 1, TaskState.RUNNING));
        run("db", "id");
        assertThat(reach.started).extracting(ExecStart::getTaskId).containsExactly("db.2");

        control.tasks.add(Fakes.task(db, 3, 1, TaskState.RUNNING));
        assertThatThrownBy(() -> run("db", "id")).hasMessage("service db has 2 running tasks");
    }

    @Test
    void passesExecOptions() {
        session.variable("LANG", "C").file("/env", "# of the night\nF=1\n");
        run("--env-file", "/env", "-e", "A=b", "-e", "LANG", "-u", "1000:100", "-w", "/tmp", "web.1", "id");
        ExecStart start = reach.started.get(0);
        assertThat(start.getEnvList()).containsExactly("F=1", "A=b", "LANG=C");
        assertThat(start.getUser()).isEqualTo("1000:100");
        assertThat(start.getWorkdir()).isEqualTo("/tmp");
        assertThat(start.getInput()).isFalse();
    }

    @Test
    void sendsStandardInput() {
        String much = "x".repeat(1_000_000);
        session.input(new ByteArrayInputStream(much.getBytes(StandardCharsets.UTF_8)));
        assertThat(run("-i", "web.1", "cat")).isEqualTo(Outcome.exit(0));
        assertThat(session.stdout()).isEqualTo(much);
        assertThat(reach.receivedInput).hasSize(5);
    }

    @Test
    void doesNotWaitForInputAfterExit() throws Exception {
        reach.failure = Optional.of(SkepException.state("NODE_UNREACHABLE", "node a is not connected", ""));
        try (PipedOutputStream typing = new PipedOutputStream();
                InputStream typed = new PipedInputStream(typing)) {
            session.input(typed);
            assertThatThrownBy(() -> run("-i", "web.1", "cat")).hasMessage("node a is not connected");
        }
        String reader = Thread.currentThread().getName() + " input";
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals(reader)) {
                thread.join(60_000);
                assertThat(thread.isAlive()).isFalse();
            }
        }
    }

    @Test
    void usesRawModeWhileCommandRuns() throws Exception {
        session.screen(100, 30);
        try (PipedOutputStream typing = new PipedOutputStream();
                InputStream typed = new PipedInputStream(typing)) {
            session.input(typed);
            CompletableFuture<Outcome> run = CompletableFuture.supplyAsync(() -> run("-it", "web.1", "sh"));
            ExecInput size = size(reach.receivedInput.poll(60, TimeUnit.SECONDS));
            assertThat(size.getSize().getWidth()).isEqualTo(100);
            assertThat(session.resized).isNotNull();
            assertThat(reach.started.get(0).getTerminal()).isTrue();
            assertThat(reach.started.get(0).getSize())
                    .isEqualTo(
                            WindowSize.newBuilder().setWidth(100).setHeight(30).build());
            typing.write(3);
            typing.flush();
            assertThat(reach.receivedInput.poll(60, TimeUnit.SECONDS).getData().byteAt(0))
                    .isEqualTo((byte) 3);
            session.resized.run();
            size(reach.receivedInput.poll(60, TimeUnit.SECONDS));
            typing.close();
            assertThat(run.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.exit(0));
        }
        assertThat(session.resized).as("the terminal has left raw mode").isNull();
    }

    private static ExecInput size(ExecInput input) {
        assertThat(input.hasSize()).isTrue();
        return input;
    }

    @Test
    void rejectsMismatchedTerminalFlags() {
        assertThatThrownBy(() -> run("-it", "web.1", "sh")).hasMessage("the input device is not a TTY");
        session.screen(80, 24);
        assertThatThrownBy(() -> run("-i", "web.1", "cat"))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.line())
                                .isEqualTo("-i without -t cannot read from a terminal (add -t, or pipe the input)"));
        assertThat(reach.started).isEmpty();
    }

    @Test
    void usesShellExitStatusesForStartFailures() {
        SkepException missing = SkepException.state("COMMAND_NOT_FOUND", "foo: not found", "");
        reach.failure = Optional.of(missing);
        assertThat(run("web.1", "foo")).isEqualTo(Outcome.exit(127, missing));
        SkepException forbidden = SkepException.state("COMMAND_NOT_EXECUTABLE", "/etc: permission denied", "");
        reach.failure = Optional.of(forbidden);
        assertThat(run("web.1", "/etc")).isEqualTo(Outcome.exit(126, forbidden));
    }

    @Test
    void auditsExec() {
        reach.status = 5;
        run("web.1", "sh", "-c", "DB_PASSWORD='a b' run");
        reach.failure = Optional.of(SkepException.state("LEADER_LOST", "gone", ""));
        assertThatThrownBy(() -> run("web.1", "ls")).isInstanceOf(SkepException.class);
        String where = "node=host1, nodeId=node1aaaaaaaaaaaaaaaaaaaa, ";
        String task = ", task=web.1, taskId=task1x1aaaaaaaaaaaaaaaaaa}";
        assertThat(session.auditEvents)
                .containsExactly(
                        "exec-start {" + where + "run=sh ***" + task,
                        "exec-end {" + where + "result=5, run=sh ***" + task,
                        "exec-start {" + where + "run=ls" + task,
                        "exec-end {" + where + "result=LEADER_LOST, run=ls" + task);
    }

    @Test
    void interruptEndsExec() throws Exception {
        try (PipedOutputStream typing = new PipedOutputStream();
                InputStream typed = new PipedInputStream(typing)) {
            session.input(typed);
            CompletableFuture<Throwable> end = new CompletableFuture<>();
            Thread thread = new Thread(() -> {
                try {
                    run("-i", "web.1", "cat");
                } catch (AssertionError e) {
                    end.complete(e.getCause());
                }
            });
            thread.start();
            assertThat(reach.commandStarted.await(60, TimeUnit.SECONDS)).isTrue();
            thread.interrupt();
            assertThat(end.get(60, TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);
        }
        assertThat(session.auditEvents).last().asString().contains("result=broken off");
    }
}
