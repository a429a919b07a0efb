package org.skep.shell.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Role;
import org.skep.shell.TestSession;
import org.skep.shell.visit.Visitor;

class ShellExecutorTest {

    private final TestSession session = new TestSession();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(String... words) throws InterruptedException {
        return new ShellExecutor(session.shell, session.auditEvents::add)
                .run(
                        List.of(words),
                        new Visitor(
                                "bob",
                                () -> Role.VIEWER,
                                "127.0.0.1:5",
                                InputStream.nullInputStream(),
                                out,
                                err,
                                Optional.empty()));
    }

    @Test
    void treatsArgumentsLiterally() throws InterruptedException {
        assertThat(run("echo", "a; node ls | wc", "it's")).isZero();

        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("a; node ls | wc it's\n");
        assertThat(session.auditEvents)
                .singleElement()
                .satisfies(event ->
                        assertThat(event.fields()).containsEntry("user", "bob").containsEntry("origin", "127.0.0.1:5"));
    }

    @Test
    void enforcesRole() throws InterruptedException {
        assertThat(run("service", "create", "x")).isEqualTo(Shell.FAILED);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains("bob is viewer");
    }
}
