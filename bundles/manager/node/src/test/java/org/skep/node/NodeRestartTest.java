package org.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.ManagerStart;
import org.skep.daemon.NodeAddresses;
import org.skep.node.state.AddressConfig;
import org.skep.node.state.NodeRecord;
import org.skep.node.state.StateFiles;
import org.skep.pki.UnlockKey;
import org.skep.protocol.CAConfig;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.EncryptionConfig;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;

/** Tests a member that restarts, is locked, changes its address or loses quorum. */
class NodeRestartTest extends LocalNodeFixture {

    @Test
    void storesUnlockKeyInClusterWithAutolock() throws Exception {
        node.init(new SwarmLifecycle.Creation(
                SwarmLifecycle.Addresses.CHOSEN,
                NodeSpec.Availability.ACTIVE,
                ClusterSpec.newBuilder()
                        .setEncryptionConfig(EncryptionConfig.newBuilder().setAutoLockManagers(true))
                        .setCaConfig(CAConfig.newBuilder()
                                .setNodeCertExpiry(com.google.protobuf.Duration.newBuilder()
                                        .setSeconds(7200)))
                        .build(),
                List.of(),
                0,
                0));

        assertThat(keys.calls()).containsExactly("create 2h locked");
        assertThat(UnlockKey.of(cluster())).isPresent();
    }

    @Test
    void staysPendingUntilManagerResponds() throws Exception {
        node.close();
        startNode(SHORT_TIMEOUTS);

        SwarmLifecycle.Joined joined = node.join(joinOptions("worker"));

        assertThat(joined).isEqualTo(new SwarmLifecycle.Joined(FakeKeys.JOINED, false, true));
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.PENDING);
        sendSessionUpdate(false);
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.ACTIVE);
    }

    @Test
    void keepsManagerListAcrossRestart() throws Exception {
        join("worker");
        List<KnownManagers.Manager> heard = List.of(
                new KnownManagers.Manager("b", new Endpoint("10.0.0.8", 2377)),
                new KnownManagers.Manager("a", new Endpoint("10.0.0.7", 2377)));
        int[] changes = {0};
        managers().follow(() -> changes[0]++);

        managers().update(heard);
        managers().update(List.of(heard.get(1), heard.get(0)));
        managers().update(List.of());

        assertThat(changes[0]).isEqualTo(1);
        node.close();
        startNode();
        assertThat(managers().all()).containsExactly(heard.get(1), heard.get(0));
        await("+skep.worker");
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.PENDING);
    }

    @Test
    void managerResumesFromItsState() throws Exception {
        node.init(INIT_OPTIONS);
        node.close();
        components.starts.clear();
        components.restarted = true;

        startNode();

        await(SwarmLifecycle.State.ACTIVE);
        assertThat(components.starts).containsExactly(ManagerStart.JOIN);
    }

    @Test
    void restartedBundleDoesNotInitializeSwarmAgain() throws Exception {
        node.init(INIT_OPTIONS);

        // The framework caches the service while a bundle uses it. A later lookup calls the factory again.
        var reference = context.getServiceReference(ManagerStart.class);
        while (context.ungetService(reference)) {
            Thread.onSpinWait();
        }

        assertThat(context.getService(reference)).isEqualTo(ManagerStart.JOIN);
    }

    @Test
    void lockedManagerWaitsForUnlockKey() throws Exception {
        node.init(INIT_OPTIONS);
        node.close();
        components.events.clear();
        components.restarted = true;
        synchronized (components) {
            keys = new FakeKeys(directory);
            keys.lock();
            node = new LocalNode(context, config(), keys, host, ports, LONG_TIMEOUTS);
        }

        await(SwarmLifecycle.State.LOCKED);
        assertThat(components.events).containsExactly("+membership");
        assertCode("INVALID_UNLOCK_KEY", () -> node.unlock("wrong"));
        assertCode("LOCKED", () -> node.forceNewCluster(SwarmLifecycle.Addresses.CHOSEN, false));
        assertCode("FORCE_REQUIRED", () -> node.leave(false));
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.LOCKED);
        node.unlock(FakeKeys.UNLOCK_KEY);
        await(SwarmLifecycle.State.ACTIVE);
        assertCode("NOT_LOCKED", () -> node.unlock(FakeKeys.UNLOCK_KEY));
    }

    @Test
    void advertisesNewAddressAfterRestart() throws Exception {
        node.init(INIT_OPTIONS);
        node.close();
        host.remove("eth0").add("eth0", "10.0.0.77");
        components.restarted = true;

        startNode();

        await(SwarmLifecycle.State.ACTIVE);
        assertThat(node.status().advertise()).contains(new Endpoint("10.0.0.77", 2377));
        assertThat(context.getService(context.getServiceReference(NodeAddresses.class))
                        .advertise()
                        .host())
                .isEqualTo("10.0.0.77");
        assertThat(new StateFiles(directory)
                        .read()
                        .orElseThrow()
                        .addresses()
                        .advertise()
                        .host())
                .isEqualTo("10.0.0.77");
    }

    @Test
    void warnsBeforeRootCertificateExpires() throws Exception {
        node.init(INIT_OPTIONS);
        keys.setRootExpiry(Instant.now().plus(Duration.ofDays(400)));
        assertThat(node.status().warning()).isEmpty();
        Instant end = Instant.now().plus(Duration.ofDays(30));
        keys.setRootExpiry(end);
        eventually(
                "the status has a warning",
                () -> node.status().warning().startsWith("the swarm's root certificate expires at " + end));
        keys.setRootExpiry(Instant.now().plus(Duration.ofDays(7300)));
        eventually("the warning is cleared", () -> node.status().warning().isEmpty());
    }

    @Test
    void warnsWhileAdvertiseAddressIsLost() throws Exception {
        node.init(new SwarmLifecycle.Creation(
                new SwarmLifecycle.Addresses(Optional.of("10.0.0.1"), Optional.empty(), Optional.empty()),
                NodeSpec.Availability.ACTIVE,
                ClusterSpec.getDefaultInstance(),
                List.of(),
                0,
                0));
        assertThat(node.status().warning()).isEmpty();

        host.remove("eth0").add("eth0", "10.0.0.77");
        eventually(
                "the status has a warning",
                () -> node.status()
                        .warning()
                        .startsWith(
                                "this host no longer has its advertise address 10.0.0.1; its addresses are 10.0.0.77"));
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.ACTIVE);

        host.add("eth1", "10.0.0.1");
        eventually("the warning is cleared", () -> node.status().warning().isEmpty());
    }

    @Test
    void dataPathFollowsItsInterface() throws Exception {
        host.add("eth1", "192.0.2.1");
        node.init(new SwarmLifecycle.Creation(
                new SwarmLifecycle.Addresses(Optional.of("10.0.0.1"), Optional.empty(), Optional.of("eth1")),
                NodeSpec.Availability.ACTIVE,
                ClusterSpec.getDefaultInstance(),
                List.of(),
                0,
                0));
        host.remove("eth1").add("eth1", "192.0.2.7");

        eventually(
                "the data path address is updated",
                () -> addresses().stream().anyMatch(now -> now.dataPath().equals("192.0.2.7")));
    }

    @Test
    void reportsRejoinHintForExpiredCertificate() throws Exception {
        join("worker");
        node.close();
        startNode();
        await(SwarmLifecycle.State.PENDING);

        keys.expire(Instant.parse("2027-01-02T03:04:05Z"));

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.ERROR);
        assertThat(node.status().error())
                .startsWith(
                        "the certificate of this node expired at 2027-01-02T03:04:05Z: managers no longer accept it");
        assertThat(node.status().remedy()).contains("swarm leave", "join again");
    }

    @Test
    void advertisesAddressThatChangesAtRuntime() throws Exception {
        join("worker");

        host.remove("eth0").add("eth0", "10.0.0.77");

        eventually(
                "address",
                () -> addresses().stream().anyMatch(now -> now.advertise().equals(new Endpoint("10.0.0.77", 2377))));
        assertThat(components.events).isEmpty();
    }

    /** Returns empty while the registration is being replaced. */
    private Optional<NodeAddresses> addresses() {
        return Optional.ofNullable(context.getServiceReference(NodeAddresses.class))
                .map(context::getService);
    }

    @Test
    void forceNewClusterMakesNodeSoleManager() throws Exception {
        join("manager");
        components.store.write(tx -> {
            tx.create(manager(FakeKeys.JOINED));
            tx.create(manager("lost"));
        });

        String id = node.forceNewCluster(SwarmLifecycle.Addresses.CHOSEN, false);

        assertThat(id).isEqualTo(FakeKeys.JOINED);
        assertThat(components.starts).endsWith(ManagerStart.FORCE_NEW_CLUSTER);
        assertThat(components.events).doesNotContain("-skep.worker");
        Node lost = components.store.view().nodes().get("lost").orElseThrow();
        assertThat(lost.getRole()).isEqualTo(NodeRole.NODE_ROLE_WORKER);
        assertThat(lost.getSpec().getDesiredRole()).isEqualTo(NodeRole.NODE_ROLE_WORKER);
        assertThat(lost.getStatus().getState()).isEqualTo(NodeStatus.State.DOWN);
        Node self = components.store.view().nodes().get(id).orElseThrow();
        assertThat(self.getRole()).isEqualTo(NodeRole.NODE_ROLE_MANAGER);
        assertThat(managers().all()).containsExactly(new KnownManagers.Manager(id, new Endpoint("10.0.0.1", 2377)));
        assertThat(new StateFiles(directory).read().orElseThrow().start()).isEqualTo(ManagerStart.JOIN);
        await("+skep.leader");
    }

    @Test
    void cloneIsForcedOnlyToReplaceItsSwarm() throws Exception {
        join("manager");
        components.store.write(tx -> {
            tx.create(manager(FakeKeys.JOINED));
            tx.create(manager("production"));
        });
        Path machine = directory.resolve("machine");
        String original = Files.readString(machine);
        Files.writeString(machine, "another machine");

        assertCode("CLONED_MANAGER", () -> node.forceNewCluster(SwarmLifecycle.Addresses.CHOSEN, false));
        assertThat(components.starts).doesNotContain(ManagerStart.FORCE_NEW_CLUSTER);

        node.forceNewCluster(SwarmLifecycle.Addresses.CHOSEN, true);
        assertThat(components.starts).endsWith(ManagerStart.FORCE_NEW_CLUSTER);
        assertThat(machine).hasContent(original);
    }

    @Test
    void finishesInterruptedForceNewClusterAtStart() throws Exception {
        join("manager");
        node.close();
        StateFiles files = new StateFiles(directory);
        files.write(files.read().orElseThrow().withStart(ManagerStart.FORCE_NEW_CLUSTER));
        components.store.write(tx -> {
            tx.create(manager(FakeKeys.JOINED));
            tx.create(manager("lost"));
        });

        startNode();

        await("+skep.leader");
        assertThat(components.starts).endsWith(ManagerStart.FORCE_NEW_CLUSTER);
        assertThat(components.store.view().nodes().get("lost").orElseThrow().getRole())
                .isEqualTo(NodeRole.NODE_ROLE_WORKER);
        assertThat(files.read().orElseThrow().start()).isEqualTo(ManagerStart.JOIN);
    }

    /** Managers that joined before force-new-cluster has finished would be dropped at the next start. */
    @Test
    void startsLeaderComponentsOnlyAfterRecovery() throws Exception {
        join("manager");
        node.close();
        StateFiles files = new StateFiles(directory);
        files.write(files.read().orElseThrow().withStart(ManagerStart.FORCE_NEW_CLUSTER));
        components.store.write(tx -> {
            tx.create(manager(FakeKeys.JOINED));
            tx.create(manager("lost"));
        });
        components.events.clear();
        Path inTheWay = Files.createDirectories(directory.resolve("node.json.new/full"));

        startNode();

        for (int attempt = 0; attempt < 2; attempt++) {
            eventually("the lost manager is demoted", () -> role("lost") == NodeRole.NODE_ROLE_WORKER);
            components.store.write(tx -> tx.update(tx.nodes().get("lost").orElseThrow().toBuilder()
                    .setRole(NodeRole.NODE_ROLE_MANAGER)
                    .build()));
        }
        assertThat(components.events).doesNotContain("+skep.leader");
        assertThat(files.read().orElseThrow().start()).isEqualTo(ManagerStart.FORCE_NEW_CLUSTER);

        Files.delete(inTheWay);
        await("+skep.leader");
        assertThat(files.read().orElseThrow().start()).isEqualTo(ManagerStart.JOIN);
    }

    private NodeRole role(String id) {
        return components.store.view().nodes().get(id).orElseThrow().getRole();
    }

    @Test
    void rejectsKeysOfAnotherNode() throws Exception {
        join("worker");
        node.close();
        keys.put(new NodeIdentity("x".repeat(25), false, FakeKeys.CLUSTER));
        components.events.clear();

        startNode();

        await(SwarmLifecycle.State.ERROR);
        assertThat(node.status().error()).contains("x".repeat(25), FakeKeys.JOINED);
        assertThat(components.events).doesNotContain("+skep.worker");
    }

    @ParameterizedTest
    @EnumSource(
            value = NodeRecord.Phase.class,
            names = {"CREATING", "JOINING"})
    void discardsInterruptedInitOrJoinAtStart(NodeRecord.Phase phase) throws Exception {
        node.close();
        AddressConfig place = new AddressConfig("0.0.0.0:2377", new Endpoint("10.0.0.1", 2377), "", "", false);
        NodeRecord half = phase == NodeRecord.Phase.CREATING
                ? NodeRecord.creating("a".repeat(25), "b".repeat(25), place)
                : NodeRecord.joining(place, new KnownManagers.Manager("", new Endpoint("10.0.0.9", 2377)));
        new StateFiles(directory).write(half);
        keys.put(new NodeIdentity("a".repeat(25), true, "b".repeat(25)));
        components.log("raft/log");
        components.log("raft.old/log");
        components.log("store.db.wal.0");

        startNode();

        await(SwarmLifecycle.State.INACTIVE);
        assertThat(directory.resolve("raft")).doesNotExist();
        assertThat(directory.resolve("raft.old")).doesNotExist();
        assertThat(directory.resolve("keys")).doesNotExist();
        assertThat(directory.resolve("store.db.wal.0")).doesNotExist();
        assertThat(components.events).isEmpty();
        assertThat(node.init(INIT_OPTIONS)).isNotEqualTo(half.nodeId());
    }

    @Test
    void recordIsReadableOnlyByOwner() throws Exception {
        node.init(INIT_OPTIONS);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("node.json"))))
                .isEqualTo("rw-------");
        assertThat(Files.readString(directory.resolve("node.json"))).contains("\"phase\" : \"member\"");
    }

    @Test
    void stopsRolesInOrderAndRestartsThem() throws Exception {
        String id = node.init(INIT_OPTIONS);
        await("+skep.leader");
        components.events.clear();

        node.close();

        assertThat(components.events).containsExactly("-skep.leader", "-skep.worker", "-skep.manager", "-membership");
        components.events.clear();
        components.restarted = true;
        startNode();
        await("+skep.leader");
        await(SwarmLifecycle.State.ACTIVE);
        assertThat(node.status().nodeId()).isEqualTo(id);
        assertThat(components.events).startsWith("+membership", "+skep.manager");
    }

    @Test
    void leaderConditionFollowsTheProposer() throws Exception {
        node.init(INIT_OPTIONS);
        await("+skep.leader");
        components.events.clear();

        node.unbindProposer(components.proposer);
        components.consensus.leader(null);
        await("-skep.leader");
        assertThat(node.status().leader()).isFalse();
        assertThat(node.status().error()).isEqualTo("the swarm has no leader");

        node.bindProposer(components.proposer);
        await("+skep.leader");
    }

    @Test
    void reportsAndKeepsDamagedRecord() throws Exception {
        node.close();
        Files.writeString(directory.resolve("node.json"), "{ \"nodeId\": ");

        startNode();

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.ERROR);
        assertThat(node.status().error()).contains("node.json");
        assertThat(node.status().remedy()).contains("repair or move the file");
        assertCode("STATE_DAMAGED", () -> node.init(INIT_OPTIONS));
        assertThat(directory.resolve("node.json")).hasContent("{ \"nodeId\": ");
    }

    @Test
    void neverOverwritesStateWithoutRecord() throws Exception {
        components.log("raft/log");

        assertCode("STATE_LEFTOVER", () -> node.init(INIT_OPTIONS));

        assertThat(directory.resolve("raft/log")).exists();
    }

    @Test
    void reportsUnwritableRecord() throws Exception {
        // A directory at the file's path simulates a full disk.
        Files.createDirectories(directory.resolve("node.json/in-the-way"));

        assertThatThrownBy(() -> {
                    startNode();
                    node.init(INIT_OPTIONS);
                })
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("node.json");
        assertThat(directory.resolve("node.json.new")).doesNotExist();
        assertThat(components.events).isEmpty();
    }
}
