package org.skep.shell.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.skep.api.testing.Eventually.eventually;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.channel.ChannelShell;
import org.apache.sshd.client.channel.ClientChannel;
import org.apache.sshd.client.channel.ClientChannelEvent;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.util.net.SshdSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.skep.access.keys.KeyFiles;
import org.skep.access.users.NodeUsers;
import org.skep.access.users.UserKey;
import org.skep.api.command.Role;
import org.skep.api.command.StackScope;
import org.skep.api.node.NodeConfig;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.run.Shell;

/** Tests authentication, authorization and limits of the SSH server. */
@Tag("slow")
class SshAccessTest extends SshServerSetup {

    @Test
    void appliesRoleChangesToOpenSessions() throws Exception {
        KeyPair key = KeyFiles.loadOrCreate(state.resolve("anna"), "anna@home");
        users.add("anna", Role.VIEWER);
        users.addKey("anna", PublicKeyEntry.toString(key.getPublic()));
        try (ClientSession session = login("anna", key)) {
            Result denied = exec(session, "node promote alpha");
            assertThat(denied.status()).isEqualTo(1);
            assertThat(denied.err()).isEqualTo("Error: 'node promote' needs the role admin (anna is viewer)\n");

            users.setRole("anna", Role.ADMIN);
            assertThat(exec(session, "node promote alpha").status()).isZero();

            users.remove("anna");
            assertThat(exec(session, "node ls").err()).contains("may not use this node");
        }
        assertThat(commands.calls).containsExactly("promote [alpha]");
    }

    @Test
    void rejectsCommandsAfterKeyRemoval() throws Exception {
        KeyPair lost = KeyFiles.loadOrCreate(state.resolve("lost"), "anna@laptop");
        users.add("anna", Role.VIEWER);
        UserKey key = users.addKey("anna", PublicKeyEntry.toString(lost.getPublic()));
        try (ClientSession session = login("anna", lost)) {
            assertThat(exec(session, "node ls").status()).isZero();

            users.removeKey("anna", key.fingerprint());

            assertThat(exec(session, "node ls").err()).contains("may not use this node with this key");
        }
    }

    enum Change {
        NEW_USER,
        NEW_KEY,
        LOWER_ROLE
    }

    private KeyPair addAnna() throws Exception {
        KeyPair key = KeyFiles.loadOrCreate(state.resolve("anna"), "anna@home");
        users.add("anna", Role.OPERATOR);
        users.addKey("anna", PublicKeyEntry.toString(key.getPublic()));
        return key;
    }

    /** The new user has the same name and key, and the new key is the same key. */
    private void apply(Change change, KeyPair key) throws Exception {
        String line = PublicKeyEntry.toString(key.getPublic());
        switch (change) {
            case NEW_USER -> {
                users.remove("anna");
                addAnna();
            }
            case NEW_KEY -> {
                users.removeKey("anna", UserKey.parse(line).fingerprint());
                users.addKey("anna", line);
            }
            case LOWER_ROLE -> users.setRole("anna", Role.VIEWER);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NEW_USER", "NEW_KEY"})
    void revokedConnectionStaysRevoked(Change change) throws Exception {
        KeyPair key = addAnna();
        try (ClientSession session = login("anna", key)) {
            assertThat(exec(session, "node ls").status()).isZero();

            apply(change, key);

            assertThat(exec(session, "node ls").err()).contains("may not use this node with this key");
        }
        try (ClientSession session = login("anna", key)) {
            assertThat(exec(session, "node ls").status()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void lossOfAccessEndsRunningCommandsAndPrompts(Change change) throws Exception {
        KeyPair key = addAnna();
        try (ClientSession session = login("anna", key)) {
            ByteArrayOutputStream idleOutput = new ByteArrayOutputStream();
            ByteArrayOutputStream busyOutput = new ByteArrayOutputStream();
            ByteArrayOutputStream commandOutput = new ByteArrayOutputStream();
            ChannelShell idlePrompt = open(session.createShellChannel(), idleOutput);
            ChannelShell busyPrompt = open(session.createShellChannel(), busyOutput);
            ChannelExec command = open(session.createExecChannel("service logs; node ls"), commandOutput);
            eventually(
                    "the prompts appear",
                    () -> text(idleOutput).contains("swarm>")
                            && text(busyOutput).contains("swarm>"));
            type(busyPrompt, "service logs\r");
            eventually(
                    "the commands run",
                    () -> text(busyOutput).contains("line 100")
                            && text(commandOutput).contains("line 100"));

            apply(change, key);

            for (ClientChannel channel : List.of(idlePrompt, busyPrompt, command)) {
                eventually("the channel is closed", channel::isClosed);
                assertThat(channel.getExitStatus()).isEqualTo(1);
            }
            assertThat(List.of(text(idleOutput), text(busyOutput), text(commandOutput)))
                    .allMatch(output -> output.contains("the session of user 'anna' has ended"));
        }
        assertThat(commands.calls).containsExactly("logs ended", "logs ended");
    }

    private static <C extends ClientChannel> C open(C channel, ByteArrayOutputStream output) throws IOException {
        channel.setOut(output);
        channel.setErr(output);
        channel.open().verify(60, TimeUnit.SECONDS);
        return channel;
    }

    @Test
    void rejectsUnknownUsersAndKeys() throws Exception {
        KeyPair stranger = KeyFiles.loadOrCreate(state.resolve("stranger"), "x");
        users.add("anna", Role.VIEWER);
        for (String user : List.of("local", "anna", "root", "..", "../ssh")) {
            assertThat(catchThrowable(() -> login(user, stranger))).as(user).isNotNull();
        }
        ClientSession session = client.connect("anna", "127.0.0.1", port())
                .verify(60, TimeUnit.SECONDS)
                .getSession();
        session.addPasswordIdentity("secret");
        assertThat(catchThrowable(() -> session.auth().verify(60, TimeUnit.SECONDS)))
                .isNotNull();
        session.close(true);
        Path log = state.resolve("log/audit.log");
        eventually(
                "the failed login is audited",
                () -> Files.exists(log)
                        && Files.readString(log)
                                        .lines()
                                        .filter(entry -> entry.contains("login-failed"))
                                        .count()
                                >= 5);
        assertThat(Files.readString(state.resolve("log/audit.log")))
                .contains("\"user\":\"anna\"")
                .contains("SHA256:");
    }

    @Test
    void rejectsForwardingAndFileTransfer() throws Exception {
        try (ClientSession session = login("local", localKey())) {
            try (var sftp = session.createSubsystemChannel("sftp")) {
                sftp.open();
                assertThat(sftp.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Duration.ofMinutes(1)))
                        .contains(ClientChannelEvent.CLOSED);
            }
            assertThat(catchThrowable(() -> session.startRemotePortForwarding(
                            new SshdSocketAddress("127.0.0.1", 0), new SshdSocketAddress("127.0.0.1", 22))))
                    .isNotNull();
            assertThat(exec(session, "scp -t /tmp").status()).isEqualTo(2);
        }
    }

    @Test
    void keyFilesAreOwnerOnly() throws Exception {
        for (String file : List.of("host_key", "client_key")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(state.resolve("ssh/" + file))))
                    .isEqualTo("rw-------");
        }
        assertThat(Files.readString(state.resolve("ssh/host_key.pub"))).startsWith("ssh-ed25519 ");
        server.close();
        assertThat(state.resolve("ssh/address")).doesNotExist();
    }

    @Test
    void stoppingServerEndsRunningCommands() throws Exception {
        ClientSession session = login("local", localKey());
        ChannelExec channel = session.createExecChannel("service logs");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        channel.setOut(out);
        channel.open().verify(60, TimeUnit.SECONDS);
        eventually("the first output arrives", () -> out.size() > 0);
        server.close();
        eventually("the command has ended", () -> commands.calls.contains("logs ended"));
        eventually(
                "no thread is left",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals("skep-ssh-local")));
    }

    @Test
    void limitsConnections() throws Exception {
        List<Socket> crowd = new ArrayList<>();
        try {
            for (int i = 0; i < 64; i++) {
                Socket socket = new Socket("127.0.0.1", port());
                crowd.add(socket);
                assertThat(socket.getInputStream().read()).isEqualTo('S');
            }
            try (Socket late = new Socket("127.0.0.1", port())) {
                late.setSoTimeout(60_000);
                late.getOutputStream().write("SSH-2.0-test\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(late.getInputStream())
                        .asString(StandardCharsets.ISO_8859_1)
                        .contains("limit of 64 SSH connections");
            }
            // Clients that send nothing cannot be refused with a reason, and have their own limit.
            int first;
            do {
                Socket silent = new Socket("127.0.0.1", port());
                crowd.add(silent);
                first = silent.getInputStream().read();
            } while (first != -1 && crowd.size() <= 128);
            assertThat(first).isEqualTo(-1);
        } finally {
            for (Socket socket : crowd) {
                socket.close();
            }
        }
        eventually("a new connection is accepted", () -> {
            try (ClientSession session = login("local", localKey())) {
                return exec(session, "echo in").out().equals("in\n");
            } catch (IOException e) {
                return false;
            }
        });
    }

    @Test
    void failsDaemonIfPortIsInUse() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            NodeConfig config = config(taken.getLocalPort());
            new SshServerComponent(
                            config,
                            failures::add,
                            new Shell(commands, audit, new MemoryBudget(), name -> StackScope.ALL),
                            new NodeUsers(users),
                            audit)
                    .close();
            assertThat(failures)
                    .singleElement()
                    .asString()
                    .contains("127.0.0.1:" + taken.getLocalPort())
                    .contains("--ssh-addr");
        }
    }

    @Test
    void startsWithoutTheAddressFile() throws Exception {
        server.close();
        Files.createDirectories(state.resolve("ssh/address/in-the-way"));
        server = new SshServerComponent(
                config(0),
                failures::add,
                new Shell(commands, audit, new MemoryBudget(), name -> StackScope.ALL),
                new NodeUsers(users),
                audit);
        assertThat(failures).isEmpty();
    }
}
