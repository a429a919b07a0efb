package org.skep.shell.commands.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.LogContext;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogStream;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

class LogCommandsTest {

    private static final InstantSource CLOCK = InstantSource.fixed(Fakes.NOW);

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();
    private final Service web = Fakes.service("web", 3);

    @BeforeEach
    void populate() {
        control.services.add(web);
        control.nodes.add(Fakes.node());
        control.tasks.add(Fakes.task(web, 10, 2, TaskState.RUNNING));
        control.tasks.add(Fakes.task(web, 2, 1, TaskState.FAILED));
        control.tasks.add(Fakes.task(web, 2, 2, TaskState.RUNNING));
    }

    private LogMessage line(Task task, LogStream stream, String text) {
        return LogMessage.newBuilder()
                .setContext(LogContext.newBuilder()
                        .setServiceId(task.getServiceId())
                        .setTaskId(task.getId())
                        .setNodeId(task.getNodeId()))
                .setTimestamp(Fakes.ago(5))
                .setStream(stream)
                .setData(ByteString.copyFromUtf8(text))
                .build();
    }

    private void addLogLines() {
        control.logs.add(line(control.tasks.get(2), LogStream.LOG_STREAM_STDOUT, "hello\n"));
        control.logs.add(line(control.tasks.get(0), LogStream.LOG_STREAM_STDOUT, "ten"));
        control.logs.add(line(control.tasks.get(2), LogStream.LOG_STREAM_STDERR, "oops\n"));
        control.logs.add(line(
                Fakes.task(web, 7, 1, TaskState.RUNNING), LogStream.LOG_STREAM_STDOUT, "of a task that is gone\n"));
    }

    @Test
    void prefixesLinesWithTask() {
        addLogLines();
        CommandRunner.run(new ServiceLogs(control, CLOCK), session, "web");
        assertThat(session.stdout()).isEqualTo("""
                        web.2.task2x2aaaaa@host1     | hello
                        web.10.task10x2aaaa@host1    | ten
                        task7x1aaaaa@node1aaaaaaa    | of a task that is gone
                        """);
        assertThat(session.stderr()).isEqualTo("web.2.task2x2aaaaa@host1     | oops\n");
        assertThat(control.logQuery.tail()).isNegative();
        assertThat(control.logQuery.since()).isEqualTo(Instant.MIN);
        assertThat(control.logQuery.until()).isEqualTo(Instant.MAX);
        assertThat(control.logQuery.grep()).isEmpty();
    }

    @Test
    void printsRawOrWithTimestamps() {
        addLogLines();
        CommandRunner.run(
                new ServiceLogs(control, CLOCK), session, "--raw", "-t", "-f", "-n", "7", "--since", "10m", "web");
        assertThat(session.stdout()).startsWith("2026-11-20T11:59:55.000000000Z hello\n");
        assertThat(control.logQuery.follow()).isTrue();
        assertThat(control.logQuery.tail()).isEqualTo(7);
        assertThat(control.logQuery.since()).isEqualTo(Fakes.NOW.minusSeconds(600));
    }

    @Test
    void rawOutputJoinsThePiecesOfALongLine() {
        Task task = control.tasks.get(2);
        String piece = "x".repeat(64 * 1024);
        control.logs.add(line(task, LogStream.LOG_STREAM_STDOUT, piece));
        control.logs.add(line(task, LogStream.LOG_STREAM_STDERR, "oops\n"));
        control.logs.add(line(task, LogStream.LOG_STREAM_STDOUT, piece));
        control.logs.add(line(task, LogStream.LOG_STREAM_STDOUT, "end\n"));
        control.logs.add(line(task, LogStream.LOG_STREAM_STDOUT, "last"));
        CommandRunner.run(new ServiceLogs(control, CLOCK), session, "--raw", "web");
        assertThat(session.stdout()).isEqualTo(piece + piece + "end\nlast");
    }

    @Test
    void aLineInPiecesHasOnePrefix() {
        control.logs.add(line(control.tasks.get(0), LogStream.LOG_STREAM_STDOUT, "one "));
        control.logs.add(line(control.tasks.get(0), LogStream.LOG_STREAM_STDOUT, "line"));
        CommandRunner.run(new ServiceLogs(control, CLOCK), session, "--no-task-ids", "web");
        assertThat(session.stdout()).isEqualTo("web.10@host1    | one line\n");
    }

    @Test
    void passesUntilAndGrepToQuery() {
        CommandRunner.run(
                new ServiceLogs(control, CLOCK),
                session,
                "--until",
                "2026-11-20T11:00:00Z",
                "--grep",
                "GET .* 5..",
                "web");
        assertThat(control.logQuery.until()).isEqualTo(Instant.parse("2026-11-20T11:00:00Z"));
        assertThat(control.logQuery.grep()).isEqualTo("GET .* 5..");
        CommandRunner.run(new ServiceLogs(control, CLOCK), session, "--until", "1h30m", "web");
        assertThat(control.logQuery.until()).isEqualTo(Fakes.NOW.minusSeconds(5400));
    }

    @Test
    void printsLogsOfOneTask() {
        addLogLines();
        CommandRunner.run(new TaskLogs(control, CLOCK), session, "--raw", "task2x2aaaaaaaaaaaaaaaaaa");
        assertThat(session.stdout()).startsWith("hello\n");
        assertThat(control.logSource).isEqualTo("task2x2aaaaaaaaaaaaaaaaaa");
        assertThatThrownBy(() -> CommandRunner.run(new TaskLogs(control, CLOCK), session, "web"))
                .hasMessage("no such task: web");
    }

    @Test
    void printsArchivedLogOfRemovedTask() {
        Task removed = Fakes.task(web, 7, 1, TaskState.FAILED);
        LogMessage.Builder line = line(removed, LogStream.LOG_STREAM_STDOUT, "archived\n").toBuilder();
        line.getContextBuilder().setTaskName("web.7");
        control.logs.add(line.build());

        CommandRunner.run(new TaskLogs(control, CLOCK), session, removed.getId());

        assertThat(session.stdout()).isEqualTo("web.7.task7x1aaaaa@host1    | archived\n");
        assertThat(control.logSource).isEqualTo(removed.getId());
        assertThat(control.logQuery.includeArchive()).isTrue();
    }

    @Test
    void omitsTaskIds() {
        addLogLines();
        CommandRunner.run(new ServiceLogs(control, CLOCK), session, "--no-task-ids", "web");
        assertThat(session.stdout()).startsWith("web.2@host1     | hello\nweb.10@host1    | ten\n");
    }

    @Test
    void warnsAboutUnreachableNodes() {
        control.logWarnings.add("node host2 does not answer");
        CommandRunner.run(new ServiceLogs(control, CLOCK), session, "web");
        assertThat(session.stderr()).isEqualTo("warning: node host2 does not answer\n");
    }

    @Test
    void rejectsInvalidTailAndTime() {
        assertThatThrownBy(() -> CommandRunner.run(new ServiceLogs(control, CLOCK), session, "-n", "-5", "web"))
                .hasMessageContaining("'-5' is not a number of lines");
        assertThatThrownBy(() -> CommandRunner.run(new ServiceLogs(control, CLOCK), session, "--since", "soon", "web"))
                .hasMessageContaining("'soon' is not a time");
    }
}
