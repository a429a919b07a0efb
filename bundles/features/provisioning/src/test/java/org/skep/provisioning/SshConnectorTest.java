package org.skep.provisioning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.List;
import java.util.Optional;
import org.apache.sshd.certificate.OpenSshCertificateBuilder;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.auth.pubkey.RejectAllPublickeyAuthenticator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.skep.access.keys.JdkEd25519;
import org.skep.access.keys.KeyFiles;
import org.skep.api.SkepException;
import org.skep.command.support.feature.SshOptions;
import org.skep.control.testing.FakeSession;
import picocli.CommandLine;

/** The host is an SSH server in this JVM that has two types of host key and rejects every login. */
@Timeout(60)
class SshConnectorTest {

    static {
        // SSHD lists its key types once for the JVM, and later tests need Ed25519.
        JdkEd25519.install();
    }

    @TempDir
    private Path temp;

    private final SshServer server = SshServer.setUpDefaultServer();
    private static KeyPair preferredKey;
    private static KeyPair otherKey;

    @BeforeAll
    static void generateKeys() throws Exception {
        preferredKey = KeyPairGenerator.getInstance("EC").generateKeyPair();
        KeyPairGenerator rsa = KeyPairGenerator.getInstance("RSA");
        rsa.initialize(2048);
        otherKey = rsa.generateKeyPair();
    }

    @BeforeEach
    void start() throws Exception {
        server.setHost("127.0.0.1");
        server.setKeyPairProvider(KeyPairProvider.wrap(preferredKey, otherKey));
        server.setPublickeyAuthenticator(RejectAllPublickeyAuthenticator.INSTANCE);
        server.start();
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private void connect(String hostKey) throws InterruptedException {
        new SshConnector(
                        temp.resolve("known_hosts"),
                        hostKey,
                        Optional.empty(),
                        List.of(preferredKey),
                        new FakeSession())
                .connect(new SshAddress("root", "127.0.0.1", server.getPort()));
    }

    @Test
    void logsInWithTheCertificateBesideTheKey() throws Exception {
        KeyPair key = KeyFiles.loadOrCreate(temp.resolve("key"), "");
        OpenSshCertificate certificate = OpenSshCertificateBuilder.userCertificate()
                .publicKey(key.getPublic())
                .id("ops")
                .sign(preferredKey);
        server.setPublickeyAuthenticator((user, offered, connection) -> offered instanceof OpenSshCertificate);
        SshOptions options = CommandLine.populateCommand(
                new SshOptions(), "-i", "key", "--host-key", KeyUtils.getFingerPrint(preferredKey.getPublic()));
        FakeSession session = new FakeSession()
                .file("key", Files.readString(temp.resolve("key")))
                .file("key-cert.pub", PublicKeyEntry.toString(certificate) + " ops\r\n");

        SshKeys.createConnector(options, temp, session)
                .connect(new SshAddress("root", "127.0.0.1", server.getPort()))
                .close();

        assertThat(session.stderr()).isEmpty();
    }

    @Test
    void failedLoginIsNotReportedAsKeyMismatch() {
        assertThatThrownBy(() -> connect(KeyUtils.getFingerPrint(otherKey.getPublic())))
                .hasMessageContaining("cannot log in");
    }

    @Test
    void closedPortGetsAHintAboutThePort() throws IOException {
        // A socket that is bound but does not listen refuses connections, and keeps the port from being reused.
        try (Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress("127.0.0.1", 0));
            server.setPort(closed.getLocalPort());

            assertThatThrownBy(() -> connect(""))
                    .isInstanceOfSatisfying(
                            SkepException.class,
                            e -> assertThat(e.line())
                                    .contains("cannot connect to", "listens on port " + closed.getLocalPort())
                                    .doesNotContain("--identity"));
        }
    }

    @Test
    void rejectsHostWithoutExpectedKey() {
        assertThatThrownBy(() -> connect("SHA256:another")).hasMessageContaining("not the expected key");
    }
}
