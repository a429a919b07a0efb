package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.SwarmLifecycle;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.DefaultHeadersExchange;
import org.skep.docker.api.testing.PartialStub;
import org.skep.docker.api.testing.RecordingExchange;
import org.skep.pki.RootRotation;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.RootCA;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.RotateRootRequest;
import org.skep.template.Json;

class SwarmEndpointsTest {

    private final RootCA root = RootRotation.found(Instant.now());
    private final List<SwarmLifecycle.Creation> created = new ArrayList<>();
    private final List<RotateRootRequest> rotations = new ArrayList<>();
    private final ApiRouter routes = new ApiRouter();
    private SwarmLifecycle.State state = SwarmLifecycle.State.ACTIVE;
    private Cluster cluster = Cluster.newBuilder()
            .setRootCa(root)
            .setSpec(ClusterDefaults.fill(ClusterSpec.getDefaultInstance()))
            .build();

    SwarmEndpointsTest() {
        FakeLeader leader = new FakeLeader();
        leader.on(ControlGrpc.getGetClusterMethod(), request -> cluster);
        leader.on(ControlGrpc.getUpdateClusterMethod(), request -> {
            if (request.hasRotateRoot()) {
                rotations.add(request.getRotateRoot());
            } else {
                cluster = cluster.toBuilder().setSpec(request.getSpec()).build();
            }
            return cluster;
        });
        SwarmLifecycle swarm = PartialStub.of(
                SwarmLifecycle.class,
                Map.of(
                        "membership",
                        args -> new SwarmLifecycle.Status(
                                state,
                                "",
                                "",
                                false,
                                false,
                                "",
                                "",
                                "",
                                Optional.empty(),
                                List.of(),
                                "a",
                                "docker",
                                ""),
                        "forceNewCluster",
                        args -> "n1",
                        "init",
                        args -> created.add((SwarmLifecycle.Creation) args[0]) ? "n1" : ""));
        new SwarmEndpoints(new StubControl(leader), swarm).register(routes);
    }

    private void post(String path, String body) throws Exception {
        RecordingExchange asked = new RecordingExchange(Role.ADMIN, "POST", path, body);
        routes.dispatch(new DefaultHeadersExchange(asked, Map.of()), ApiPath.of(asked.path()));
        assertThat(asked.status).isEqualTo(200);
    }

    private void updateCaConfig(Map<String, Object> authority) throws Exception {
        post("/swarm/update?version=1", Json.compact(Map.of("CAConfig", authority)));
    }

    @Test
    void forcedClusterAppliesOnlyTheSettingsOfTheRequest() throws Exception {
        post("/swarm/update?version=1", """
                {"Labels": {"old": "1"}, "Dispatcher": {"HeartbeatPeriod": 1500000000},
                 "Raft": {"SnapshotInterval": 77}, "TaskDefaults": {"LogDriver": {"Name": "a", "Options": {"b": "c"}}},
                 "EncryptionConfig": {"AutoLockManagers": true}}""");
        ClusterSpec.Builder expected = cluster.getSpec().toBuilder();

        post("/swarm/init", """
                {"ForceNewCluster": true, "Spec": {"Labels": {"new": "2"}, "Raft": {"SnapshotInterval": 0},
                 "Orchestration": {"TaskHistoryRetentionLimit": 0}, "Dispatcher": {"HeartbeatPeriod": 9000000000},
                 "TaskDefaults": {"LogDriver": {"Name": "local"}}}}""");

        expected.getAnnotationsBuilder().clearLabels().putLabels("new", "2");
        expected.getOrchestrationBuilder().setTaskHistoryRetentionLimit(0);
        expected.getDispatcherBuilder()
                .getHeartbeatPeriodBuilder()
                .setSeconds(9)
                .setNanos(0);
        expected.getTaskDefaultsBuilder().getLogDriverBuilder().setName("local").clearOptions();
        assertThat(cluster.getSpec()).isEqualTo(expected.build());
    }

    @Test
    void forcedClusterAppliesAutolock() throws Exception {
        String request = "{\"ForceNewCluster\":true,\"SubnetSize\":24,\"AutoLockManagers\":%s}";
        post("/swarm/init", request.formatted(false));
        assertThat(cluster.getSpec().getEncryptionConfig().getAutoLockManagers())
                .isFalse();
        post("/swarm/init", request.formatted("true,\"DataPathPort\":4790"));
        assertThat(cluster.getSpec().getEncryptionConfig().getAutoLockManagers())
                .isTrue();

        state = SwarmLifecycle.State.INACTIVE;
        post("/swarm/init", request.formatted(true));
        assertThat(created)
                .singleElement()
                .matches(creation -> creation.spec().getEncryptionConfig().getAutoLockManagers());
    }

    @Test
    void acceptsRaftSettingsWithoutEffect() throws Exception {
        post("/swarm/update?version=1", "{\"Raft\":{\"KeepOldSnapshots\":3}}");
        post("/swarm/init", "{\"Spec\":{\"Raft\":{\"LogEntriesForSlowFollowers\":1200}}}");

        assertThat(created).hasSize(1);
    }

    @Test
    void initAppliesDefaults() throws Exception {
        post(
                "/swarm/init",
                "{\"ListenAddr\":\"0.0.0.0:2377\",\"AdvertiseAddr\":\"\",\"DataPathAddr\":\"\",\"DataPathPort\":0,"
                        + "\"ForceNewCluster\":false,\"Spec\":{\"Labels\":null,\"Orchestration\":{},"
                        + "\"Raft\":{\"ElectionTick\":0,\"HeartbeatTick\":0},\"Dispatcher\":{},\"CAConfig\":{},"
                        + "\"TaskDefaults\":{},\"EncryptionConfig\":{\"AutoLockManagers\":false}},"
                        + "\"AutoLockManagers\":false,\"Availability\":\"\",\"DefaultAddrPool\":[],\"SubnetSize\":24}");
        post("/swarm/init", "{\"Spec\":{\"Orchestration\":{\"TaskHistoryRetentionLimit\":0}}}");

        assertThat(created)
                .extracting(creation -> ClusterDefaults.fill(creation.spec()))
                .extracting(spec -> spec.getOrchestration().getTaskHistoryRetentionLimit())
                .containsExactly(5L, 0L);
    }

    @Test
    void newCertificateRotatesRoot() throws Exception {
        RootCA next = RootRotation.found(Instant.now());
        String own = next.getCaCert().toStringUtf8();

        updateCaConfig(Map.of("SigningCACert", own, "SigningCAKey", "k"));
        updateCaConfig(Map.of("SigningCACert", root.getCaCert().toStringUtf8(), "SigningCAKey", "k"));
        cluster = cluster.toBuilder()
                .setRootCa(RootRotation.begin(root, own, next.getCaKey().toStringUtf8(), Instant.now()))
                .build();
        updateCaConfig(Map.of("SigningCACert", own, "SigningCAKey", "k"));

        RotateRootRequest.Builder expected = RotateRootRequest.newBuilder();
        expected.getSignerBuilder().setCertificate(own).setKey("k");
        assertThat(rotations).containsExactly(expected.build());
    }

    @Test
    void newForceRotateValueRotatesRootOnce() throws Exception {
        updateCaConfig(Map.of("ForceRotate", 7));
        cluster = cluster.toBuilder()
                .setSpec(cluster.getSpec().toBuilder()
                        .setCaConfig(cluster.getSpec().getCaConfig().toBuilder().setForceRotate(7)))
                .build();
        updateCaConfig(Map.of("ForceRotate", 7));
        updateCaConfig(Map.of());

        assertThat(rotations)
                .containsExactly(
                        RotateRootRequest.newBuilder().setForceRotate(7).build());
    }

    @Test
    void initRejectsCustomRoot() {
        assertThatThrownBy(() -> post("/swarm/init", "{\"Spec\":{\"CAConfig\":{\"SigningCACert\":\"c\"}}}"))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("custom root CA");
    }

    @Test
    void rejectedUnlockKeyRotationLeavesAutolockOn() {
        Cluster.Builder locked = cluster.toBuilder();
        locked.getSpecBuilder().getEncryptionConfigBuilder().setAutoLockManagers(true);
        cluster = locked.build();

        assertThatThrownBy(() -> post("/swarm/update?version=1&rotateManagerUnlockKey=true", "{}"))
                .hasMessageContaining("cannot rotate the unlock key");

        assertThat(cluster).isEqualTo(locked.build());
    }

    @Test
    void updateKeepsOperatorsRestricted() throws Exception {
        cluster = cluster.toBuilder()
                .setSpec(
                        cluster.getSpec().toBuilder().setRestrictOperators(true).setEncryptIngress(true))
                .build();

        post("/swarm/update?version=1", "{\"Orchestration\":{\"TaskHistoryRetentionLimit\":9}}");

        assertThat(cluster.getSpec().getOrchestration().getTaskHistoryRetentionLimit())
                .isEqualTo(9);
        assertThat(cluster.getSpec().getRestrictOperators()).isTrue();
        assertThat(cluster.getSpec().getEncryptIngress()).isTrue();
    }
}
