package org.skep.shell.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.skep.access.audit.AuditLog;
import org.skep.api.command.StackScope;
import org.skep.api.node.NodeConfig;
import org.skep.shell.FakeCommands;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.frames.Frames;
import org.skep.shell.run.Shell;

/** Tests the protocol of the local socket. */
@Timeout(60)
class UnixSocketServerTest {

    private static final String ON_TERMINAL = "SKEP_SCREEN=90 30";

    @TempDir
    Path state;

    private final FakeCommands commands = new FakeCommands();
    private UnixSocketServer server;

    @BeforeEach
    void start() {
        server = open(state);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private UnixSocketServer open(Path directory) {
        NodeConfig config = new NodeConfig(
                "test",
                directory,
                "host",
                new InetSocketAddress("127.0.0.1", 0),
                NodeConfig.RuntimeChoice.AUTO,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO);
        AuditLog audit = new AuditLog(config);
        return new UnixSocketServer(
                config, new Shell(commands, audit, new MemoryBudget(), name -> StackScope.ALL), audit);
    }

    private Path socket() {
        return state.resolve("shell/socket");
    }

    private LocalClient client() throws IOException {
        return new LocalClient(socket());
    }

    @Test
    void returnsStatusAndSeparatesStderr() throws Exception {
        try (LocalClient client = client()) {
            assertThat(client.request(List.of("echo", "é;", "b c")).status()).isZero();
            assertThat(client.out()).isEqualTo("é; b c\n");
            assertThat(client.controlFrames()).as("no input is requested").containsExactly("x0");
        }
        try (LocalClient client = client()) {
            assertThat(client.request(List.of("echo a; node lss")).status()).isEqualTo(2);
            assertThat(client.out()).isEqualTo("a\n");
            assertThat(client.err()).startsWith("Error: unknown command: node lss");
        }
        assertThat(Files.readString(state.resolve("log/audit.log")))
                .contains("\"event\":\"login\",\"user\":\"local\",\"origin\":\"unix:" + System.getProperty("user.name"))
                .contains("\"command\":\"node ***\"");
    }

    @Test
    void requestsInputOnDemand() throws Exception {
        try (LocalClient client = client().input(new byte[4 << 20])) {
            assertThat(client.request(List.of("size", "-")).status()).isZero();
            assertThat(client.out()).isEqualTo((4 << 20) + "\n");
        }
    }

    @Test
    void preservesOrderOfLargeOutput() throws Exception {
        try (LocalClient client = client()) {
            assertThat(client.request(List.of("flood", "100000")).status()).isZero();
            assertThat(client.out().lines()).hasSize(100_000).endsWith("line 100000");
        }
    }

    @Test
    void signalOrDisconnectInterruptsCommand() throws Exception {
        try (LocalClient client = client()) {
            client.request(List.of("service", "logs")).awaitOutput("line 100\n").send(Frames.SIGNAL, "INT");
            assertThat(client.status()).isEqualTo(1);
            assertThat(client.err()).isEqualTo("Interrupted\n");
        }
        commands.calls.clear();
        try (LocalClient client = client()) {
            client.request(List.of("service", "logs")).awaitOutput("line 100\n");
        }
        eventually("the command has ended", () -> commands.calls.contains("logs ended"));
    }

    @Test
    void handlesSignalWhileOutputIsBlocked() throws Exception {
        try (LocalClient client = client()) {
            client.request(List.of("flood 1000000; service logs")).awaitOutput("line 1\n");
            client.send(Frames.SIGNAL, "INT");
            assertThat(client.status()).isEqualTo(1);
        }
    }

    @Test
    void switchesTerminalModeOnRequest() throws Exception {
        // The output may be redirected, as with "| tee log".
        try (LocalClient client = client().input("SWMKEY-1-x\n".getBytes(StandardCharsets.UTF_8))) {
            assertThat(client.request(List.of("unlock"), "SKEP_ANSWERS=typed").status())
                    .isZero();
            assertThat(client.controlFrames()).containsExactly("thidden", "input", "t", "x0");
            assertThat(client.err()).isEqualTo("Enter key: \n");
        }
        try (LocalClient client = client().typing()) {
            client.request(List.of("program"), ON_TERMINAL).awaitOutput("go\n").send(Frames.WINDOW, "70 20");
            client.awaitOutput("<70x20>").type("\u0003q");
            assertThat(client.status()).isEqualTo(42);
            assertThat(client.controlFrames()).startsWith("traw").endsWith("t", "x42");
        }
    }

    @Test
    void startsInteractiveShellWithoutArguments() throws Exception {
        try (LocalClient client = client().typing()) {
            client.request(List.of(), ON_TERMINAL, "TERM=xterm").awaitOutput("swarm> ");
            client.type("node ls\r").awaitOutput("HOSTNAME").type("\u0004");
            assertThat(client.status()).isZero();
            assertThat(client.controlFrames()).contains("traw", "b1", "b0");
        }
    }

    @Test
    void rejectsProtocolViolations() throws Exception {
        for (String header : List.of("x", "-3", "99")) {
            try (LocalClient client = client()) {
                assertThat(client.send(Frames.REQUEST, header).isRejected())
                        .as(header)
                        .isTrue();
            }
        }
        try (LocalClient client = client()) {
            assertThat(client.send(Frames.INPUT, "1\0version").isRejected()).isTrue();
        }
        try (LocalClient client = client()) {
            client.request(List.of("service", "logs")).awaitOutput("line 100\n");
            client.send(Frames.INPUT, "a").send(Frames.INPUT, "b");
            assertThat(client.isRejected()).isTrue();
        }
    }

    @Test
    void socketIsOwnerOnlyAndDeletedOnClose() throws Exception {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket())))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket().getParent())))
                .isEqualTo("rwx------");
        try (LocalClient client = client()) {
            client.request(List.of("service", "logs")).awaitOutput("line 100\n");
            server.close();
            eventually("the command has ended", () -> commands.calls.contains("logs ended"));
            assertThat(catchThrowable(client::status)).isInstanceOf(IOException.class);
        }
        assertThat(socket()).doesNotExist();

        Files.createFile(socket());
        server = open(state);
        try (LocalClient client = client()) {
            assertThat(client.request(List.of("echo")).status()).isZero();
        }
    }

    @Test
    void supportsLongSocketPath() throws Exception {
        Path deep = state.resolve("d".repeat(100)).resolve("e".repeat(100));
        UnixSocketServer other = open(deep);
        Path link = Files.createSymbolicLink(state.resolve("l"), deep.resolve("shell"));
        try (LocalClient client = new LocalClient(link.resolve("socket"))) {
            assertThat(client.request(List.of("echo", "a")).status()).isZero();
        } finally {
            other.close();
        }
        assertThat(deep.resolve("shell/socket")).doesNotExist();
    }
}
