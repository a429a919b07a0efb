package org.skep.pki.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.protocol.NodeRole.NODE_ROLE_MANAGER;
import static org.skep.protocol.NodeRole.NODE_ROLE_WORKER;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.api.SkepException;
import org.skep.api.node.NodeCredentials;
import org.skep.daemon.Endpoint;
import org.skep.pki.JoinToken;
import org.skep.pki.NodeKeys;
import org.skep.pki.NodeKeys.State;
import org.skep.pki.RootRotation;
import org.skep.pki.UnlockKey;
import org.skep.pki.x509.CertificateRequest;
import org.skep.pki.x509.KeyAlgorithms;
import org.skep.pki.x509.RootCertificates;
import org.skep.protocol.Cluster;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.GlobalService;
import org.skep.protocol.IssuanceStatus;
import org.skep.protocol.IssueNodeCertificateRequest;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.Service;

final class NodeEnrollmentTest {

    private static final String SECRET = "0123456789abcdefghijklmno";

    @TempDir
    Path directory;

    private PkiSwarmFixture swarm;

    @BeforeEach
    void start() {
        swarm = new PkiSwarmFixture(directory, Duration.ofHours(2160));
    }

    @AfterEach
    void stop() {
        swarm.close();
    }

    @Test
    void tokenDeterminesRole() throws Exception {
        NodeKeysFixture worker = swarm.join(NODE_ROLE_WORKER);
        NodeKeysFixture manager = swarm.join(NODE_ROLE_MANAGER);

        assertThat(worker.node.identity().orElseThrow().manager()).isFalse();
        assertThat(manager.node.identity().orElseThrow().manager()).isTrue();
        assertThat(swarm.node(worker).getCertificate().getStatus().getState()).isEqualTo(IssuanceStatus.State.ISSUED);
        assertThat(swarm.node(worker).getSpec().getDesiredRole()).isEqualTo(NODE_ROLE_WORKER);
        assertThat(swarm.node(manager).getRole()).isEqualTo(NODE_ROLE_MANAGER);
    }

    @Test
    void certificatesMatchSwarmModeFormat() throws Exception {
        NodeKeysFixture manager = swarm.join(NODE_ROLE_MANAGER);
        String id = manager.node.identity().orElseThrow().nodeId();
        X509Certificate certificate =
                manager.service(NodeCredentials.class).chain().get(0);

        assertThat(id).matches("[0-9a-z]{25}");
        assertThat(certificate.getSubjectX500Principal().getName())
                .isEqualTo("CN=" + id + ",OU=swarm-manager,O=" + PkiSwarmFixture.CLUSTER);
        assertThat(certificate.getIssuerX500Principal().getName()).isEqualTo("CN=swarm-ca");
        assertThat(certificate.getSubjectAlternativeNames())
                .extracting(name -> String.valueOf(name.get(1)))
                .containsExactly("swarm-manager", id, "swarm-ca");
        assertThat(certificate.getKeyUsage()).startsWith(true, false, true, false, false, false);
        assertThat(certificate.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(certificate.getBasicConstraints()).isEqualTo(-1);
        assertThat(certificate.getCriticalExtensionOIDs()).containsExactlyInAnyOrder("2.5.29.15", "2.5.29.19");
        Instant now = swarm.loops.now();
        assertThat(certificate.getNotBefore().toInstant()).isEqualTo(now.minus(Duration.ofHours(1)));
        assertThat(certificate.getNotAfter().toInstant()).isEqualTo(now.plus(Duration.ofHours(2160)));

        X509Certificate root = manager.service(NodeCredentials.class).roots().get(0);
        assertThat(root.getBasicConstraints()).isNotNegative();
        assertThat(root.getKeyUsage()).startsWith(false, false, false, false, false, true, true);
        assertThat(root.getCriticalExtensionOIDs()).contains("2.5.29.15", "2.5.29.19");
        assertThat(root.getNotAfter().toInstant()).isEqualTo(now.plusSeconds(630_720_000));
    }

    static Stream<String> malformed() {
        String digest = "0".repeat(50);
        return Stream.of(
                "",
                "hello",
                "SWMTKN-1-",
                "SWMTKN-1-" + digest,
                "SWMTKN-1-" + digest + "-",
                "SWMTKN-1-" + digest + "-" + SECRET.substring(1),
                "SWMTKN-1-" + digest + "-" + SECRET + "x",
                "SWMTKN-1-" + digest.substring(1) + "-" + SECRET,
                "SWMTKN-1-" + digest + "+" + SECRET,
                "SWMTKN-1-" + digest + "-" + SECRET.toUpperCase(Locale.ROOT),
                "SWMTKN-1-" + digest.substring(1) + "é-" + SECRET,
                "SWMTKN-2-0-" + digest + "-" + SECRET,
                "SWMTKN-3-" + digest + "-" + SECRET,
                "SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
                "docker swarm join --token SWMTKN-1-" + digest + "-" + SECRET);
    }

    @ParameterizedTest
    @MethodSource("malformed")
    void rejectsMalformedToken(String token) {
        int calls = swarm.calls;
        assertJoinRejected(token, "INVALID_TOKEN", "invalid join token");
        assertThat(swarm.calls).as("no manager was contacted").isEqualTo(calls);
    }

    @Test
    void rejectsForeignTokenBeforeSendingIt() {
        String other = RootRotation.found(swarm.loops.now()).getJoinTokens().getWorker();
        int calls = swarm.calls;
        assertJoinRejected(other, "WRONG_CA", "does not match the root CA of the manager at 10.0.0.1:2377");
        assertThat(swarm.calls).as("only the root certificate was requested").isEqualTo(calls + 1);
    }

    @Test
    void rejectsRotatedToken() {
        String old = swarm.token(NODE_ROLE_WORKER);
        swarm.changeCluster(cluster -> cluster.toBuilder()
                .setRootCa(cluster.getRootCa().toBuilder()
                        .setJoinTokens(
                                JoinToken.both(cluster.getRootCa().getCaCert().toByteArray())))
                .build());
        assertJoinRejected(old, "INVALID_TOKEN", "a valid join token is necessary");
    }

    @Test
    void rejectsManagerTokenOnWorkerOnlyNode() throws Exception {
        int nodes = swarm.store.view().nodes().size();
        NodeKeysFixture fixture = swarm.fixture();
        assertThatThrownBy(() -> fixture.node.join(
                        List.of(PkiSwarmFixture.LEADER), swarm.token(NODE_ROLE_MANAGER), Availability.ACTIVE, true))
                .extracting("code")
                .isEqualTo(NodeKeys.WORKER_ONLY);
        assertThat(swarm.store.view().nodes().size()).isEqualTo(nodes);
        assertThat(fixture.node.state()).isEqualTo(State.ABSENT);

        fixture.node.join(List.of(PkiSwarmFixture.LEADER), swarm.token(NODE_ROLE_WORKER), Availability.ACTIVE, true);
        assertThat(swarm.store.view().nodes().size()).isEqualTo(nodes + 1);
    }

    @Test
    void rejectsNodeWhoseGlobalTasksDoNotFit() {
        Service.Builder global = Service.newBuilder().setId("agent");
        global.getSpecBuilder().setGlobal(GlobalService.getDefaultInstance());
        swarm.store.write(tx -> tx.create(global.build()));
        swarm.changeCluster(cluster -> {
            Cluster.Builder changed = cluster.toBuilder();
            changed.getSpecBuilder().getOrchestrationBuilder().setTaskHistoryRetentionLimit(1L << 30);
            return changed.build();
        });

        assertJoinRejected(swarm.token(NODE_ROLE_WORKER), "CAPACITY_EXCEEDED", "does not fit in the managers' memory");
    }

    @Test
    void errorNamesUnreachableManager() {
        swarm.unreachable = true;
        Instant before = swarm.loops.now();
        assertJoinRejected(swarm.token(NODE_ROLE_WORKER), "UNREACHABLE", "10.0.0.1:2377");
        assertThat(Duration.between(before, swarm.loops.now())).isEqualTo(Duration.ofSeconds(8));
    }

    @Test
    void reportsClockSkewWithDates() throws Exception {
        NodeKeysFixture late = swarm.fixture();
        swarm.first.node.close();
        swarm.loops.advance(Duration.ofSeconds(630_720_001));
        assertThatThrownBy(() -> late.node.join(
                        List.of(PkiSwarmFixture.LEADER), swarm.token(NODE_ROLE_WORKER), Availability.ACTIVE, false))
                .hasMessageContaining("CN=swarm-ca expired at 20")
                .extracting("code")
                .isEqualTo("UNREACHABLE");
    }

    private void assertJoinRejected(String token, String code, String message) {
        int nodes = swarm.store.view().nodes().size();
        NodeKeysFixture fixture = swarm.fixture();
        assertThatThrownBy(() -> fixture.node.join(List.of(PkiSwarmFixture.LEADER), token, Availability.ACTIVE, false))
                .isInstanceOfSatisfying(SkepException.class, e -> {
                    assertThat(e.code()).isEqualTo(code);
                    assertThat(e.line()).contains(message).doesNotContain("\n");
                    assertThat(e.line()).doesNotContain(token.isEmpty() ? "\n" : token);
                });
        assertThat(fixture.node.state()).isEqualTo(State.ABSENT);
        assertThat(fixture.services).isEmpty();
        assertThat(swarm.store.view().nodes().size()).isEqualTo(nodes);
    }

    @Test
    void blocksAddressForOneMinuteAfterManyInvalidTokens() throws Exception {
        String wrong = JoinToken.create(swarm.cluster().getRootCa().getCaCert().toByteArray())
                .text();
        for (int i = 0; i < 10; i++) {
            assertJoinRejected(wrong, "INVALID_TOKEN", "a valid join token is necessary");
        }
        assertJoinRejected(wrong, "TOO_MANY_ATTEMPTS", "too many attempts");
        assertJoinRejected(swarm.token(NODE_ROLE_WORKER), "TOO_MANY_ATTEMPTS", "too many attempts");

        swarm.loops.advance(Duration.ofMinutes(1));
        swarm.join(NODE_ROLE_WORKER);
    }

    @Test
    void retryAfterLostResponseCreatesNoSecondNode() throws Exception {
        NodeKeysFixture fixture = swarm.fixture();
        int before = swarm.store.view().nodes().size();
        // The certificate is issued, but the connection fails when the node fetches it.
        fixture.clients = new CaClientFactory() {
            private boolean failed;

            @Override
            public UnverifiedManager connectAnonymously(Endpoint manager) {
                UnverifiedManager stranger = swarm.connectAnonymously(manager);
                return new UnverifiedManager() {
                    @Override
                    public byte[] rootCertificate() throws InterruptedException {
                        return stranger.rootCertificate();
                    }

                    @Override
                    public CaClient verify(RootCertificates roots) {
                        CaClient client = stranger.verify(roots);
                        return failed ? client : new FailingCaClient(client, () -> failed = true);
                    }

                    @Override
                    public void close() {
                        stranger.close();
                    }
                };
            }

            @Override
            public CaClient connect(NodeCredential credential, Endpoint manager) {
                return swarm.connect(credential, manager);
            }
        };
        fixture.node.join(List.of(PkiSwarmFixture.LEADER), swarm.token(NODE_ROLE_WORKER), Availability.ACTIVE, false);

        assertThat(swarm.store.view().nodes().size()).isEqualTo(before + 1);
    }

    @Test
    void managerJoiningAutolockedSwarmNeverStoresUnlockedKeys(@TempDir Path other) throws Exception {
        UnlockKey key = UnlockKey.random();
        try (PkiSwarmFixture locked = new PkiSwarmFixture(other, Duration.ofHours(2160), Optional.of(key))) {
            NodeKeysFixture manager = locked.join(NODE_ROLE_MANAGER);
            assertThat(manager.node.state()).isEqualTo(State.LOCKED);
            manager.node.close();
            manager.node.unlock(key.text());

            NodeKeysFixture worker = locked.join(NODE_ROLE_WORKER);
            assertThat(worker.node.state()).isEqualTo(State.OPENABLE);
        }
    }

    @Test
    void rejectsNodeThatIsTwoReleasesAway() throws Exception {
        int nodes = swarm.store.view().nodes().size();
        IssueNodeCertificateRequest.Builder request = IssueNodeCertificateRequest.newBuilder()
                .setToken(swarm.token(NODE_ROLE_WORKER))
                .setCsr(ByteString.copyFrom(CertificateRequest.of(KeyAlgorithms.generate())));
        CaClient client = swarm.connectAnonymously(PkiSwarmFixture.LEADER).verify(null);

        for (int level : List.of(FeatureLevel.KNOWN - 2, FeatureLevel.KNOWN + 2)) {
            assertThatThrownBy(() -> client.issue(request.setFeatureLevel(level).build()))
                    .hasMessageContaining("more than one release");
        }
        client.issue(request.setFeatureLevel(FeatureLevel.KNOWN + 1).build());
        assertThat(swarm.store.view().nodes().size()).isEqualTo(nodes + 1);
    }
}
