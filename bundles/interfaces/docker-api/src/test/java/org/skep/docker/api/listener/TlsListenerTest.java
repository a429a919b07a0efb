package org.skep.docker.api.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.access.users.FileUsers;
import org.skep.access.users.NodeUsers;
import org.skep.api.command.Role;
import org.skep.api.node.NodeConfig;
import org.skep.control.access.UserRules;
import org.skep.daemon.ApiCertificates;
import org.skep.http.server.BlockingHttpServer;
import org.skep.pki.UserCertificates;
import org.skep.pki.usercert.LocalApiCertificates;
import org.skep.pki.x509.Pem;
import org.skep.protocol.AccessFiles;
import org.skep.protocol.access.NodeAccess;
import org.skep.protocol.access.SwarmAccess;

/** Tests client authentication. No handler is registered, so an accepted request gets a 404. */
@Timeout(60)
@Tag("slow")
class TlsListenerTest {

    private static final byte[] REQUEST = "GET /_ping HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final String ACCEPTED = "HTTP/1.1 404 Not Found";
    private static final String REJECTED = "HTTP/1.1 403 Forbidden";
    private static final String[] TLS_13 = {"TLSv1.3"};

    @TempDir
    Path state;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private FileUsers users;
    private ApiCertificates certificates;
    private TlsListener listener;

    @BeforeEach
    void open() throws IOException {
        NodeConfig config = config(state);
        users = FileUsers.in(state.resolve("users"));
        certificates = new LocalApiCertificates(config);
        listener = new TlsListener(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new ServerCertificateCache(certificates, config),
                new NodeUsers(users),
                new BlockingHttpServer(),
                timer);
        users.add("alice", Role.VIEWER);
    }

    @AfterEach
    void close() throws IOException {
        listener.close();
        timer.shutdownNow();
    }

    private static NodeConfig config(Path state) {
        return new NodeConfig(
                "test",
                state,
                "alpha",
                new InetSocketAddress("127.0.0.1", 0),
                NodeConfig.RuntimeChoice.AUTO,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO);
    }

    /** Returns the files that {@code user cert} writes. */
    private Map<String, String> issueCertificate(String user) {
        ApiCertificates.Issued issued = certificates.issue(user);
        users.addCertificate(user, issued.certificate());
        return issued.files();
    }

    @Test
    void acceptsCertificateUntilItIsRevoked() throws Exception {
        Map<String, String> first = issueCertificate("alice");
        Map<String, String> second = issueCertificate("alice");
        assertThat(request(first, TLS_13)).isEqualTo(ACCEPTED);

        String fingerprint = users.list().get(0).keys().get(0).fingerprint();
        users.removeKey("alice", fingerprint);
        assertThat(request(first, TLS_13)).isEqualTo(REJECTED);
        assertThat(request(second, TLS_13)).isEqualTo(ACCEPTED);

        users.remove("alice");
        assertThat(request(second, TLS_13)).isEqualTo(REJECTED);
        users.add("alice", Role.ADMIN);
        assertThat(request(second, TLS_13))
                .as("the old certificate after a user with the same name was added")
                .isEqualTo(REJECTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"new user", "removed certificate", "lower role"})
    void lossOfAccessClosesOpenConnections(String change) throws Exception {
        users.setRole("alice", Role.OPERATOR);
        try (Socket socket = context(issueCertificate("alice"))
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), listener.port())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(REQUEST);
            BufferedReader response =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertThat(response.readLine()).isEqualTo(ACCEPTED);

            switch (change) {
                case "new user" -> {
                    users.remove("alice");
                    users.add("alice", Role.ADMIN);
                }
                case "removed certificate" ->
                    users.removeKey("alice", users.list().get(0).keys().get(0).fingerprint());
                default -> users.setRole("alice", Role.VIEWER);
            }

            assertThatCode(() -> response.transferTo(Writer.nullWriter()))
                    .as("reading to the end of the connection")
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void rejectsOtherClients() throws Exception {
        Map<String, String> files = issueCertificate("alice");
        ApiCertificates other = new LocalApiCertificates(config(Files.createDirectory(state.resolve("other"))));
        // The certificate is registered and matches its key, so only its CA can be the reason for a rejection.
        ApiCertificates.Issued issued = other.issue("alice");
        users.addCertificate("alice", issued.certificate());
        Map<String, String> foreign = new HashMap<>(issued.files());
        foreign.put("ca.pem", files.get("ca.pem"));

        assertThatThrownBy(() -> request(foreign, TLS_13)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> request(Map.of("ca.pem", files.get("ca.pem")), TLS_13))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> request(files, "TLSv1.2")).isInstanceOf(IOException.class);
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), listener.port())) {
            plain.getOutputStream().write(REQUEST);
            String answer = new String(plain.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertThat(answer).doesNotContain("HTTP");
        }

        certificates.trustSwarm(
                bytes(issued.files(), "ca.pem"), Files.readAllBytes(state.resolve("other/api/ca-key.pem")));
        assertThat(request(foreign, TLS_13))
                .as("the same client after its CA is trusted")
                .isEqualTo(ACCEPTED);
    }

    @Test
    void persistsCaWithOwnerOnlyPermissions() throws Exception {
        Map<String, String> files = issueCertificate("alice");
        Path key = state.resolve("api/ca-key.pem");

        assertThat(new LocalApiCertificates(config(state)).issue("bob").files().get("ca.pem"))
                .isEqualTo(files.get("ca.pem"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-------");
    }

    /** Half-closes the connection after the request, as some clients do. */
    private String request(Map<String, String> files, String... versions) throws Exception {
        try (SSLSocket socket = (SSLSocket)
                context(files).getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), listener.port())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            parameters.setProtocols(versions);
            socket.setSSLParameters(parameters);
            socket.getOutputStream().write(REQUEST);
            socket.shutdownOutput();
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return answer.lines().findFirst().orElseThrow(() -> new IOException("no answer"));
        }
    }

    private static SSLContext context(Map<String, String> files) throws Exception {
        char[] password = {};
        KeyStore own = KeyStore.getInstance("PKCS12");
        own.load(null, null);
        if (files.containsKey("key.pem")) {
            List<? extends Certificate> chain = Pem.certificates(bytes(files, "cert.pem"));
            own.setKeyEntry(
                    "own", Pem.privateKey(bytes(files, "key.pem")), password, chain.toArray(Certificate[]::new));
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, password);
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "ca", Pem.certificates(bytes(files, "ca.pem")).get(0));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static byte[] bytes(Map<String, String> files, String name) {
        return files.get(name).getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void acceptsSwarmAndNodeCertificates() throws Exception {
        Map<String, String> local = issueCertificate("alice");
        SwarmAccess.Builder access = SwarmAccess.newBuilder();
        ApiCertificates.Issued issued = UserCertificates.issue(access, "bob", Instant.now());
        access.addUsersBuilder().setName("bob").addCredentials(UserRules.credential(issued.certificate()));
        Path copy = new AccessFiles(state).swarmFile();
        Files.write(copy, NodeAccess.newBuilder().setAccess(access).build().toByteArray());

        certificates.trustSwarm(
                access.getCaCert().toByteArray(), access.getCaKey().toByteArray());

        assertThat(request(issued.files(), TLS_13)).isEqualTo(ACCEPTED);
        assertThat(request(local, TLS_13)).isEqualTo(ACCEPTED);
        assertThat(request(UserCertificates.issue(access, "bob", Instant.now()).files(), TLS_13))
                .as("signed by the CA, but not registered")
                .isEqualTo(REJECTED);
        Files.delete(copy);
        assertThat(request(issued.files(), TLS_13)).isEqualTo(REJECTED);
    }
}
