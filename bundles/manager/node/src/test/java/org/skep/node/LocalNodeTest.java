package org.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.ManagerStart;
import org.skep.protocol.CAConfig;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.DispatcherConfig;
import org.skep.protocol.IssuanceStatus;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RaftConfig;

/** Tests initializing and joining a swarm. */
class LocalNodeTest extends LocalNodeFixture {

    @Test
    void isInactiveBeforeInit() {
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
        assertThat(node.status().hostname()).isEqualTo("alpha");
        assertThat(components.events).isEmpty();
        assertCode("NOT_IN_SWARM", () -> node.leave(true));
        assertCode("NOT_IN_SWARM", () -> node.forceNewCluster(SwarmLifecycle.Addresses.CHOSEN, false));
        assertCode("NOT_IN_SWARM", () -> node.unlock("key"));
    }

    @Test
    void initCreatesClusterNodeAndNetworks() throws Exception {
        String id = node.init(new SwarmLifecycle.Creation(
                SwarmLifecycle.Addresses.CHOSEN,
                NodeSpec.Availability.PAUSE,
                ClusterSpec.newBuilder()
                        .setRaft(RaftConfig.newBuilder().setSnapshotInterval(77))
                        .build(),
                List.of("10.20.0.0/16"),
                26,
                5000));

        assertThat(id).matches("[0-9a-z]{25}");
        assertThat(node.status())
                .returns(SwarmLifecycle.State.ACTIVE, SwarmLifecycle.Status::state)
                .returns(id, SwarmLifecycle.Status::nodeId)
                .returns(cluster().getId(), SwarmLifecycle.Status::clusterId)
                .returns(true, SwarmLifecycle.Status::manager)
                .returns(true, SwarmLifecycle.Status::leader)
                .returns(Optional.of(new Endpoint("10.0.0.1", 2377)), SwarmLifecycle.Status::advertise)
                .returns(List.of(new Endpoint("10.0.0.1", 2377)), SwarmLifecycle.Status::managers)
                .returns("", SwarmLifecycle.Status::error);
        ClusterSpec spec = cluster().getSpec();
        assertThat(spec.getRestrictOperators()).isTrue();
        assertThat(spec.getAnnotations().getName()).isEqualTo("default");
        assertThat(spec.getOrchestration().getTaskHistoryRetentionLimit()).isEqualTo(5);
        assertThat(spec.getRaft().getSnapshotInterval()).isEqualTo(77);
        assertThat(spec.getRaft().getElectionTick()).isEqualTo(10);
        assertThat(cluster().getRootCa().getCaCert().toStringUtf8()).isEqualTo("root");
        assertThat(cluster().getDefaultAddressPoolList()).containsExactly("10.20.0.0/16");
        assertThat(cluster().getSubnetSize()).isEqualTo(26);
        assertThat(cluster().getVXLANUDPPort()).isEqualTo(5000);
        Node made = components.store.view().nodes().get(id).orElseThrow();
        assertThat(made.getRole()).isEqualTo(NodeRole.NODE_ROLE_MANAGER);
        assertThat(made.getManagerStatus().getAddr()).isEqualTo("10.0.0.1:2377");
        assertThat(made.getCertificate().getStatus().getState()).isEqualTo(IssuanceStatus.State.ISSUED);
        assertThat(made.getSpec().getAvailability()).isEqualTo(NodeSpec.Availability.PAUSE);
        assertThat(made.getStatus().getState()).isEqualTo(NodeStatus.State.READY);
        assertThat(components.store.view().networks().all())
                .extracting(
                        (Network network) -> network.getSpec().getAnnotations().getName())
                .containsExactlyInAnyOrder("bridge", "host", "none", "ingress");
        await("+skep.leader");
        assertThat(components.events).startsWith("+membership", "+skep.manager").contains("+skep.worker");
        assertThat(components.starts).containsExactly(ManagerStart.FOUND);
        assertThat(keys.calls()).containsExactly("create 2160h");
    }

    @Test
    void initRejectsInvalidOptions() {
        assertRejected(ClusterSpec.getDefaultInstance(), 80, "invalid data path port 80");
        assertRejected(
                ClusterSpec.newBuilder()
                        .setDispatcher(DispatcherConfig.newBuilder()
                                .setHeartbeatPeriod(com.google.protobuf.Duration.newBuilder()
                                        .setNanos(1_000_000)))
                        .build(),
                0,
                "heartbeat");
        assertRejected(
                ClusterSpec.newBuilder()
                        .setCaConfig(CAConfig.newBuilder()
                                .setNodeCertExpiry(com.google.protobuf.Duration.newBuilder()
                                        .setSeconds(60)))
                        .build(),
                0,
                "invalid certificate expiry 60s");
        assertThat(directory.resolve("node.json")).doesNotExist();
    }

    @Test
    void joinsAsWorker() throws Exception {
        join("worker");

        assertThat(keys.calls()).containsExactly("join [10.0.0.9:2377] DRAIN");
        assertThat(node.status())
                .returns(SwarmLifecycle.State.ACTIVE, SwarmLifecycle.Status::state)
                .returns(FakeKeys.JOINED, SwarmLifecycle.Status::nodeId)
                .returns(FakeKeys.CLUSTER, SwarmLifecycle.Status::clusterId)
                .returns(false, SwarmLifecycle.Status::manager)
                .returns(List.of(new Endpoint("10.0.0.9", 2377)), SwarmLifecycle.Status::managers);
        assertThat(components.starts).isEmpty();
        assertCode("ALREADY_IN_SWARM", () -> node.join(joinOptions("worker")));
        assertCode("ALREADY_IN_SWARM", () -> node.init(INIT_OPTIONS));
        assertCode("NOT_A_MANAGER", () -> node.forceNewCluster(SwarmLifecycle.Addresses.CHOSEN, false));
    }

    @Test
    void joinsAsManager() throws Exception {
        join("manager");

        assertThat(components.starts).containsExactly(ManagerStart.JOIN);
        assertThat(node.status().manager()).isTrue();
        assertThat(managers().all())
                .extracting(KnownManagers.Manager::address)
                .containsExactly(new Endpoint("10.0.0.9", 2377), new Endpoint("10.0.0.1", 2377));
    }

    @Test
    void invalidInputChangesNothing() throws Exception {
        assertCode("INVALID_TOKEN", () -> node.join(joinOptions("wrong")));
        assertCode(
                "INVALID_ADDRESS",
                () -> node.join(new SwarmLifecycle.Admission(
                        new Endpoint("10.0.0.9", 2377),
                        "worker",
                        new SwarmLifecycle.Addresses(Optional.of("10.0.0.2"), Optional.empty(), Optional.empty()),
                        NodeSpec.Availability.ACTIVE)));
        ports = endpoint -> {
            throw SkepException.resource("PORT_IN_USE", "port " + endpoint.port() + " is in use", "", null);
        };
        assertCode("PORT_IN_USE", () -> node.join(joinOptions("manager")));
        assertThat(keys.hasJoined()).isFalse();
        assertCode("PORT_IN_USE", () -> node.init(INIT_OPTIONS));

        assertThat(components.events).isEmpty();
        assertThat(directory.resolve("node.json")).doesNotExist();
        assertThat(directory.resolve("keys")).doesNotExist();
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
        ports = endpoint -> {};
        join("worker");
    }

    @Test
    void failedRollbackDoesNotHideOriginalError() {
        keys.failOnWipe();
        assertThatThrownBy(() -> node.join(joinOptions("wrong")))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo("INVALID_TOKEN"))
                .satisfies(e -> assertThat(e.getSuppressed()).isNotEmpty());
    }

    @Test
    void workerRequiresNoFreePorts() throws Exception {
        ports = endpoint -> {
            throw SkepException.resource("PORT_IN_USE", "port " + endpoint.port() + " is in use", "", null);
        };

        join("worker");

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.ACTIVE);
    }

    @Test
    void rejectsSecondInit() throws Exception {
        node.init(INIT_OPTIONS);

        assertThatThrownBy(() -> node.init(INIT_OPTIONS))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("already part of a swarm");
    }
}
