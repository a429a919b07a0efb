package org.skep.provisioning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.List;
import java.util.Optional;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.Environment;
import org.apache.sshd.server.ExitCallback;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.auth.pubkey.AcceptAllPublickeyAuthenticator;
import org.apache.sshd.server.channel.ChannelSession;
import org.apache.sshd.server.command.Command;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.skep.access.keys.JdkEd25519;
import org.skep.api.command.Outcome;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeSession;

/** The host is an SSH server in this JVM. */
@Timeout(60)
class ParallelRunnerTest {

    static {
        // SSHD lists its key types once for the JVM, and later tests need Ed25519.
        JdkEd25519.install();
    }

    @TempDir
    private Path temp;

    private final SshServer server = SshServer.setUpDefaultServer();
    private KeyPair key;
    private SshAddress address;

    @BeforeEach
    void start() throws Exception {
        key = KeyPairGenerator.getInstance("EC").generateKeyPair();
        server.setHost("127.0.0.1");
        server.setKeyPairProvider(KeyPairProvider.wrap(key));
        server.setPublickeyAuthenticator(AcceptAllPublickeyAuthenticator.INSTANCE);
        server.start();
        address = new SshAddress("root", "127.0.0.1", server.getPort());
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private Outcome wipe() throws InterruptedException {
        SshConnector login = new SshConnector(
                temp.resolve("known_hosts"),
                KeyUtils.getFingerPrint(key.getPublic()),
                Optional.empty(),
                List.of(key),
                new FakeSession());
        return new ParallelRunner(login)
                .runAll(List.of(address), same -> same, (host, same) -> Outcome.text(host.run("wipe")));
    }

    @Test
    void interruptAbandonsHangingHost() {
        Thread user = Thread.currentThread();
        server.setCommandFactory((channel, line) -> new HangingCommand(user::interrupt));

        assertThatThrownBy(this::wipe).isInstanceOf(InterruptedException.class);
    }

    @Test
    void reportsUnreachableHostInOneLine() throws Exception {
        server.stop(true);

        assertThat(CommandRunner.print(wipe()))
                .startsWith("Error: cannot connect to " + address + ": Connection refused");
    }

    private record HangingCommand(Runnable started) implements Command {

        @Override
        public void start(ChannelSession channel, Environment environment) {
            started.run();
        }

        @Override
        public void destroy(ChannelSession channel) {}

        @Override
        public void setInputStream(InputStream in) {}

        @Override
        public void setOutputStream(OutputStream out) {}

        @Override
        public void setErrorStream(OutputStream err) {}

        @Override
        public void setExitCallback(ExitCallback callback) {}
    }
}
