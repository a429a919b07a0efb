package org.skep.docker.api.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.command.Role;
import org.skep.http.Caller;
import org.skep.http.Connection;
import org.skep.http.HttpHandler;
import org.skep.http.HttpServer;

@Timeout(60)
class UnixListenerTest {

    private static final SocketOwner DEFAULT_OWNER = SocketOwner.DAEMON;

    @TempDir
    Path directory;

    private final List<Caller> callers = new CopyOnWriteArrayList<>();

    /** Echoes the input after it has ended, which requires half-close to work. */
    private final HttpServer echo = new HttpServer() {
        @Override
        public void serve(Connection connection, Caller caller) {
            callers.add(caller);
            byte[] buffer = new byte[100];
            int length = 0;
            try (connection) {
                for (int count = 0; count >= 0; count = connection.read(buffer, length, 100 - length)) {
                    length += count;
                }
                connection.write(buffer, 0, length);
                connection.endOutput();
            } catch (IOException e) {
                // The test closed the connection.
            }
        }

        @Override
        public void serve(Connection connection, Caller caller, HttpHandler handler) {
            throw new AssertionError("not used in this test");
        }
    };

    @Test
    void treatsLocalUsersAsAdmins() throws IOException {
        Path socket = directory.resolve("docker.sock");
        try (UnixListener listener = new UnixListener(socket, DEFAULT_OWNER, echo)) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)))
                    .isEqualTo("rw-rw----");
            assertThat(request(socket, "hello")).isEqualTo("hello");
        }
        assertThat(callers).singleElement().satisfies(caller -> {
            assertThat(caller.user()).isEqualTo("local");
            assertThat(caller.role().get()).isEqualTo(Role.ADMIN);
            assertThat(caller.origin()).isEqualTo("unix:" + System.getProperty("user.name"));
        });
        assertThat(remainingFiles()).as("files left after closing").isEmpty();
    }

    /** Every user can write to {@code /dev/null}, but only root can give a file the same group. */
    @Test
    void listensIfTheEnginesGroupCannotBeAssigned() throws IOException {
        Path socket = directory.resolve("docker.sock");
        try (UnixListener listener = new UnixListener(socket, SocketOwner.groupOf(Path.of("/dev/null")), echo)) {
            assertThat(request(socket, "hello")).isEqualTo("hello");
        }
    }

    @Test
    void createsParentDirectory() throws IOException {
        Path socket = directory.resolve("run/skep/docker.sock");
        try (UnixListener listener = new UnixListener(socket, DEFAULT_OWNER, echo)) {
            assertThat(request(socket, "hello")).isEqualTo("hello");
        }
    }

    @Test
    void replacesOnlyStaleSocket() throws IOException {
        Path socket = directory.resolve("docker.sock");
        try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            other.bind(UnixDomainSocketAddress.of(socket));
            assertThatThrownBy(() -> new UnixListener(socket, DEFAULT_OWNER, echo))
                    .hasMessage("another process is listening on the socket");
        }
        try (UnixListener listener = new UnixListener(socket, DEFAULT_OWNER, echo)) {
            assertThat(request(socket, "hello")).isEqualTo("hello");
            assertThat(remainingFiles()).containsExactly("docker.sock");
        }
    }

    @Test
    void keepsFilesItDoesNotOwn() throws IOException {
        Path file = Files.writeString(directory.resolve("notes"), "mine");
        assertThatThrownBy(() -> new UnixListener(file, DEFAULT_OWNER, echo))
                .hasMessage("the file exists and is not a socket");

        Path socket = directory.resolve("docker.sock");
        try (UnixListener listener = new UnixListener(socket, DEFAULT_OWNER, echo)) {
            Files.delete(socket);
            Files.writeString(socket, "mine, too");
        }
        assertThat(remainingFiles()).containsExactly("docker.sock", "notes");
    }

    @Test
    void reportsCauseOfFailure() {
        Path deep = directory.resolve("x".repeat(100));
        assertThatThrownBy(() -> new UnixListener(deep, DEFAULT_OWNER, echo))
                .hasMessageMatching("the path is \\d+ bytes long, and the limit for a socket is 106");
        assertThatThrownBy(() -> SocketOwner.parse("no-such-group"))
                .hasMessage("this host has no user or group 'no-such-group'");
        assertThat(remainingFiles()).isEmpty();
    }

    @Test
    void closesConnectionsOnClose() throws IOException {
        Path socket = directory.resolve("docker.sock");
        try (UnixListener listener = new UnixListener(socket, DEFAULT_OWNER, echo);
                SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            eventually("the connection is accepted", () -> !callers.isEmpty());
            listener.close();
            assertThat(client.read(ByteBuffer.allocate(1))).isEqualTo(-1);
        }
    }

    private List<String> remainingFiles() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String request(Path socket, String text) throws IOException {
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            client.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            client.shutdownOutput();
            ByteBuffer answer = ByteBuffer.allocate(100);
            while (client.read(answer) >= 0) {
                // Read to the end.
            }
            return new String(answer.array(), 0, answer.position(), StandardCharsets.UTF_8);
        }
    }
}
