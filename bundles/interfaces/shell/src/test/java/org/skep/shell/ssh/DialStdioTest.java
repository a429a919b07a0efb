package org.skep.shell.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.EnumSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.channel.ClientChannelEvent;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.command.Role;
import org.skep.http.Caller;
import org.skep.http.Connection;
import org.skep.http.HttpHandler;
import org.skep.http.HttpServer;

/** Tests the Docker API over an SSH channel. */
class DialStdioTest extends SshServerSetup {

    /** How long the server waits for a command after its client closes the channel. */
    private static final Duration COMMAND_EXIT_TIMEOUT = Duration.ofMillis(50);

    /** Responds with the caller's identity, then with the input in upper case. */
    private static final HttpServer ECHO = new HttpServer() {
        @Override
        public void serve(Connection connection, Caller caller) {
            byte[] buffer = new byte[1000];
            try (connection) {
                write(connection, caller.user() + " is " + caller.role().get() + "\n");
                StringBuilder heard = new StringBuilder();
                for (int count = 0; count >= 0; count = connection.read(buffer, 0, buffer.length)) {
                    heard.append(new String(buffer, 0, count, StandardCharsets.UTF_8));
                }
                // If the server treated EOF as a disconnect, it would interrupt this wait, and no response would be
                // sent.
                new CountDownLatch(1).await(4 * COMMAND_EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                write(connection, heard + "!\n");
                connection.endOutput();
            } catch (IOException | InterruptedException e) {
                // The test closes the connection.
            }
        }

        @Override
        public void serve(Connection connection, Caller caller, HttpHandler handler) {
            throw new AssertionError("not here");
        }
    };

    private static void write(Connection connection, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        connection.write(bytes, 0, bytes.length);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "docker system dial-stdio",
                "docker --host=unix:///run/skep/docker.sock system dial-stdio",
                "docker --host unix:///x system dial-stdio",
                "'docker' '--host=unix:///x' 'system' 'dial-stdio'"
            })
    void respondsAfterEndOfInput(String command) throws Exception {
        server.http = ECHO;
        try (ClientSession session = login("local", localKey())) {
            assertThat(exec(session, command, input("hello"))).isEqualTo(new Result(0, "local is ADMIN\nhello!\n", ""));
        }
    }

    @Test
    void reportsUnavailableApi() throws Exception {
        try (ClientSession session = login("local", localKey())) {
            assertThat(exec(session, "docker system dial-stdio"))
                    .isEqualTo(new Result(
                            1,
                            "",
                            "Error: the Docker API is not available on this node at the moment: try again later\n"));
        }
    }

    @Test
    void endsWhenTheUserIsRemoved() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        server.http = ECHO;
        users.add("anna", Role.OPERATOR);
        users.addKey("anna", PublicKeyEntry.toString(localKey().getPublic()));
        try (ClientSession session = login("anna", localKey());
                ChannelExec channel = session.createExecChannel("docker system dial-stdio")) {
            channel.setOut(out);
            channel.open().verify(60, TimeUnit.SECONDS);
            eventually("the connection is served", () -> text(out).startsWith("anna"));

            users.remove("anna");

            eventually("the channel is closed", channel::isClosed);
        }
    }

    @Test
    void endsWithTheChannel() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        server.http = ECHO;
        try (ClientSession session = login("local", localKey());
                ChannelExec channel = session.createExecChannel("docker system dial-stdio")) {
            channel.setOut(out);
            channel.open().verify(60, TimeUnit.SECONDS);
            eventually("the connection is served", () -> text(out).startsWith("local"));
            server.close();
            assertThat(channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Duration.ofMinutes(1)))
                    .contains(ClientChannelEvent.CLOSED);
        }
        assertThat(Files.readString(state.resolve("log/audit.log"))).contains("login");
    }
}
