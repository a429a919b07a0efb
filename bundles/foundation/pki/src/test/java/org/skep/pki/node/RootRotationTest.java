package org.skep.pki.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.protocol.NodeRole.NODE_ROLE_MANAGER;
import static org.skep.protocol.NodeRole.NODE_ROLE_WORKER;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.node.NodeCredentials;
import org.skep.pki.RootRotation;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.Pem;
import org.skep.pki.x509.RootCertificates;
import org.skep.protocol.IssuanceStatus;
import org.skep.protocol.IssueNodeCertificateRequest;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeTLSInfo;
import org.skep.protocol.RootCA;
import org.skep.protocol.TrustedRoots;

@Tag("slow")
final class RootRotationTest {

    @TempDir
    Path directory;

    private PkiSwarmFixture swarm;
    private final List<NodeKeysFixture> runningNodes = new ArrayList<>();

    @BeforeEach
    void start() {
        swarm = new PkiSwarmFixture(directory, Duration.ofHours(2160));
        runningNodes.add(swarm.first);
    }

    @AfterEach
    void stop() {
        swarm.close();
    }

    private NodeKeysFixture join(NodeRole role) throws InterruptedException {
        NodeKeysFixture node = swarm.join(role);
        runningNodes.add(node);
        return node;
    }

    private void rotate() {
        swarm.changeCluster(cluster -> cluster.toBuilder()
                .setRootCa(RootRotation.begin(cluster.getRootCa(), swarm.loops.now()))
                .build());
        swarm.loops.settle();
    }

    /** Simulates the dispatcher sessions of the running nodes. */
    private void runSessions() {
        swarm.loops.settle();
        for (NodeKeysFixture fixture : runningNodes) {
            Node node = swarm.node(fixture);
            fixture.node.trust(TrustedRoots.of(swarm.cluster().getRootCa()).toByteArray());
            if (node.getCertificate().getStatus().getState() == IssuanceStatus.State.ROTATE) {
                fixture.node.renewSoon();
            }
        }
        swarm.loops.advance(Duration.ofSeconds(1));
        for (NodeKeysFixture fixture : runningNodes) {
            swarm.changeNode(
                    fixture,
                    node -> node.toBuilder()
                            .setDescription(node.getDescription().toBuilder().setTlsInfo(reportedTlsInfo(fixture)))
                            .build());
        }
    }

    /** Returns the TLS information that a node reports in its description. */
    private static NodeTLSInfo reportedTlsInfo(NodeKeysFixture fixture) {
        NodeCredentials credentials = fixture.service(NodeCredentials.class);
        X509Certificate own = credentials.chain().get(0);
        X509Certificate issuer = Stream.concat(
                        credentials.roots().stream(),
                        credentials.chain().stream().skip(1))
                .filter(candidate -> RootCertificates.hasSigned(candidate, own))
                .findFirst()
                .orElseThrow();
        return NodeTLSInfo.newBuilder()
                .setCertIssuerPublicKey(
                        ByteString.copyFrom(issuer.getPublicKey().getEncoded()))
                .build();
    }

    private void runSessions(Duration duration) {
        for (long second = 0; second < duration.toSeconds(); second++) {
            runSessions();
            assertAllTrustEachOther();
        }
    }

    private void assertAllTrustEachOther() {
        for (NodeKeysFixture one : runningNodes) {
            for (NodeKeysFixture other : runningNodes) {
                X509Certificate[] chain =
                        other.service(NodeCredentials.class).chain().toArray(X509Certificate[]::new);
                try {
                    one.service(NodeCredentials.class).trustManager(peer -> {}).checkClientTrusted(chain, "UNKNOWN");
                } catch (CertificateException e) {
                    throw new AssertionError(e);
                }
            }
        }
    }

    private boolean isRotating() {
        return swarm.cluster().getRootCa().hasRootRotation();
    }

    @Test
    void allNodesMoveToTheNewRoot() throws Exception {
        NodeKeysFixture worker = join(NODE_ROLE_WORKER);
        NodeKeysFixture manager = join(NODE_ROLE_MANAGER);
        swarm.manage(manager);
        RootCA before = swarm.cluster().getRootCa();

        rotate();
        assertThat(isRotating()).isTrue();
        runSessions(Duration.ofSeconds(10));

        RootCA after = swarm.cluster().getRootCa();
        assertThat(isRotating()).isFalse();
        assertThat(after.getCaCert()).isNotEqualTo(before.getCaCert());
        assertThat(after.getCaCertHash()).isNotEqualTo(before.getCaCertHash());
        assertThat(after.getJoinTokens().getWorker())
                .isNotEqualTo(before.getJoinTokens().getWorker());
        for (NodeKeysFixture node : List.of(swarm.first, worker, manager)) {
            assertThat(node.service(NodeCredentials.class).roots())
                    .isEqualTo(Pem.certificates(after.getCaCert().toByteArray()));
            node.node.close();
            node.node.open();
        }
        NodeKeysFixture late = swarm.fixture();
        assertThatThrownBy(() -> late.node.join(
                        List.of(PkiSwarmFixture.LEADER),
                        before.getJoinTokens().getWorker(),
                        Availability.ACTIVE,
                        false))
                .extracting("code")
                .isEqualTo("WRONG_CA");
        join(NODE_ROLE_WORKER);
        assertAllTrustEachOther();
    }

    @Test
    void acceptsOldTokenDuringRotation() throws Exception {
        NodeKeysFixture worker = join(NODE_ROLE_WORKER);
        runningNodes.remove(worker);
        rotate();
        runSessions(Duration.ofSeconds(5));

        NodeKeysFixture late = join(NODE_ROLE_WORKER);
        assertThat(late.service(NodeCredentials.class).chain())
                .as("includes the cross-signed certificate")
                .hasSize(2);
        runningNodes.add(worker);
        runSessions(Duration.ofSeconds(65));
        assertThat(isRotating()).isFalse();
    }

    /** The node never received the new root, but its chain includes the cross-signed certificate. */
    @Test
    void nodeThatJoinedDuringRotationAndMissedItsEndCanConnect() throws Exception {
        NodeKeysFixture worker = join(NODE_ROLE_WORKER);
        runningNodes.remove(worker);
        rotate();
        runSessions(Duration.ofSeconds(5));
        NodeKeysFixture late = swarm.join(NODE_ROLE_WORKER);
        runningNodes.add(worker);
        runSessions(Duration.ofSeconds(65));
        assertThat(isRotating()).isFalse();
        swarm.first.node.renewSoon();
        swarm.loops.advance(Duration.ofSeconds(1));
        assertThat(swarm.first.service(NodeCredentials.class).chain()).hasSize(1);

        runningNodes.add(late);
        assertAllTrustEachOther();
        runSessions(Duration.ofSeconds(1));
        assertThat(late.service(NodeCredentials.class).roots())
                .isEqualTo(swarm.first.service(NodeCredentials.class).roots());
    }

    @Test
    void downNodeBlocksRotationUntilItReturns() throws Exception {
        NodeKeysFixture away = join(NODE_ROLE_WORKER);
        runningNodes.remove(away);
        rotate();
        runSessions(Duration.ofSeconds(120));
        assertThat(isRotating()).isTrue();
        assertThat(RootRotation.isDone(swarm.cluster().getRootCa(), swarm.node(swarm.first)))
                .isTrue();
        assertThat(RootRotation.isDone(swarm.cluster().getRootCa(), swarm.node(away)))
                .isFalse();

        runningNodes.add(away);
        runSessions(Duration.ofSeconds(65));
        assertThat(isRotating()).isFalse();
        assertAllTrustEachOther();
    }

    @Test
    void nodeThatDidNotStoreItsCertificateBlocksRotation() throws Exception {
        NodeKeysFixture node = join(NODE_ROLE_WORKER);
        runSessions();
        rotate();
        // The managers have signed the certificate, but the node died before it stored it.
        CaClient client = swarm.connect(credential(node), PkiSwarmFixture.LEADER);
        new CertificateRequester(swarm.loops.clock(), swarm.loops::advance)
                .requestFrom(client, base(), credential(node).roots());
        runningNodes.remove(node);
        runSessions(Duration.ofSeconds(60));
        assertThat(isRotating()).isTrue();

        runningNodes.add(node);
        runSessions(Duration.ofSeconds(130));
        assertThat(isRotating()).isFalse();
        assertAllTrustEachOther();
    }

    private static IssueNodeCertificateRequest base() {
        return IssueNodeCertificateRequest.getDefaultInstance();
    }

    private static NodeCredential credential(NodeKeysFixture fixture) {
        return ((LiveCredentials) fixture.service(NodeCredentials.class)).credential();
    }

    @Test
    void rotationCanBeRestartedAndCancelled() throws Exception {
        NodeKeysFixture away = join(NODE_ROLE_WORKER);
        runningNodes.remove(away);
        RootCA old = swarm.cluster().getRootCa();
        rotate();
        runSessions(Duration.ofSeconds(5));
        rotate();
        runSessions(Duration.ofSeconds(70));
        assertAllTrustEachOther();

        swarm.changeCluster(cluster -> cluster.toBuilder()
                .setRootCa(RootRotation.begin(
                        cluster.getRootCa(),
                        old.getCaCert().toStringUtf8(),
                        old.getCaKey().toStringUtf8(),
                        swarm.loops.now()))
                .build());
        assertThat(isRotating()).isFalse();
        assertThat(swarm.cluster().getRootCa()).isEqualTo(old);
        runningNodes.add(away);
        runSessions(Duration.ofSeconds(5));
        assertAllTrustEachOther();
    }

    @Test
    void requestsRenewalInBatchesOfThirty() throws Exception {
        for (int i = 0; i < 40; i++) {
            swarm.join(NODE_ROLE_WORKER).node.close();
        }
        rotate();
        assertThat(countRenewalRequests()).isEqualTo(30);
        swarm.loops.advance(Duration.ofMillis(2900));
        assertThat(countRenewalRequests()).isLessThanOrEqualTo(30);
        swarm.loops.advance(Duration.ofSeconds(1));
        assertThat(countRenewalRequests()).isEqualTo(41);
    }

    private long countRenewalRequests() {
        return swarm.store.view().nodes().all().stream()
                .filter(node -> node.getCertificate().getStatus().getState() == IssuanceStatus.State.ROTATE)
                .count();
    }

    @Test
    void rotatesToOperatorProvidedRoot() throws Exception {
        CertificateAuthority own = CertificateAuthority.create(swarm.loops.now());
        swarm.changeCluster(cluster -> cluster.toBuilder()
                .setRootCa(
                        RootRotation.begin(cluster.getRootCa(), text(own.certificate()), key(own), swarm.loops.now()))
                .build());
        runSessions(Duration.ofSeconds(10));
        assertThat(isRotating()).isFalse();
        assertThat(Pem.certificates(swarm.cluster().getRootCa().getCaCert().toByteArray()))
                .containsExactly(own.certificate());
    }

    private static String text(X509Certificate... certificates) {
        return ByteString.copyFrom(Pem.of(List.of(certificates))).toStringUtf8();
    }

    private static String key(CertificateAuthority authority) {
        return ByteString.copyFrom(Pem.of(authority.key())).toStringUtf8();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no key",
                "no certificate",
                "garbage",
                "two",
                "present root",
                "another key",
                "malformed key",
                "leaf",
                "expires soon",
                "begins tomorrow"
            })
    void rejectsInvalidRootWithOneLineError(String flaw) {
        RootCA root = swarm.cluster().getRootCa();
        CertificateAuthority own = CertificateAuthority.create(swarm.loops.now());
        CertificateAuthority other = CertificateAuthority.create(swarm.loops.now());
        CertificateAuthority soon =
                CertificateAuthority.create(swarm.loops.now().minusSeconds(630_720_000 - 86_400L * 300));
        CertificateAuthority tomorrow =
                CertificateAuthority.create(swarm.loops.now().plus(Duration.ofDays(1)));
        String certificate = switch (flaw) {
            case "no certificate" -> "";
            case "garbage" -> "-----BEGIN CERTIFICATE-----\nhello\n-----END CERTIFICATE-----\n";
            case "two" -> text(own.certificate(), other.certificate());
            case "present root" -> root.getCaCert().toStringUtf8();
            case "leaf" -> text(certificateOfFirst());
            case "expires soon" -> text(soon.certificate());
            case "begins tomorrow" -> text(tomorrow.certificate());
            default -> text(own.certificate());
        };
        String key = switch (flaw) {
            case "no key" -> "";
            case "present root" -> root.getCaKey().toStringUtf8();
            case "another key" -> key(other);
            case "malformed key" -> "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n";
            case "expires soon" -> key(soon);
            case "begins tomorrow" -> key(tomorrow);
            default -> key(own);
        };
        assertThatThrownBy(() -> RootRotation.begin(root, certificate, key, swarm.loops.now()))
                .isInstanceOfSatisfying(SkepException.class, e -> {
                    assertThat(e.code()).isEqualTo("INVALID_CA");
                    assertThat(e.line()).doesNotContain("\n");
                });
    }

    private X509Certificate certificateOfFirst() {
        return swarm.first.service(NodeCredentials.class).chain().get(0);
    }
}
