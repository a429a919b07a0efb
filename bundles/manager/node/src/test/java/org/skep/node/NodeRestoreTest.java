package org.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.skep.backup.file.Backup;
import org.skep.control.SwarmLifecycle;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Meta;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RootCA;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.Version;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.upgrade.Upgrade;
import org.skep.rules.Revisions;
import org.skep.store.View;

/** Restores a swarm from a backup with a manager, a worker and a service that has an outdated task. */
class NodeRestoreTest extends LocalNodeFixture {

    private static final Instant DEPLOYED = Instant.parse("2020-02-03T04:05:06Z");

    private static final Backup BACKUP = Backup.of(
            Instant.EPOCH,
            "old",
            "0.1.0",
            List.of(
                    ObjectChange.newBuilder()
                            .setCluster(Cluster.newBuilder()
                                    .setId(FakeKeys.CLUSTER)
                                    .setUpgrade(Upgrade.newBuilder().setSteps(1))
                                    .setRootCa(RootCA.newBuilder().setCaCert(ByteString.copyFromUtf8("then"))))
                            .build(),
                    ObjectChange.newBuilder().setNode(manager("m")).build(),
                    ObjectChange.newBuilder()
                            .setNode(Node.newBuilder()
                                    .setId("w")
                                    .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY)))
                            .build(),
                    ObjectChange.newBuilder()
                            .setService(Service.newBuilder().setId("s").setSpecVersion(version(70)))
                            .build(),
                    ObjectChange.newBuilder()
                            .setRevision(Revision.newBuilder()
                                    .setId("s.1")
                                    .setNumber(1)
                                    .setMeta(Meta.newBuilder().setCreatedAt(Times.timestamp(DEPLOYED))))
                            .build(),
                    task("present", 70),
                    task("outdated", 60)));

    private static Version version(long index) {
        return Version.newBuilder().setIndex(index).build();
    }

    private static ObjectChange task(String id, long version) {
        return ObjectChange.newBuilder()
                .setTask(Task.newBuilder().setId(id).setServiceId("s").setSpecVersion(version(version)))
                .build();
    }

    @Test
    void portThatIsTakenAfterTheCheckFailsOnlyTheCommand() throws Exception {
        components.raftFailure = "cannot listen on 0.0.0.0:2378: Address already in use";
        List<ThrowingCallable> commands = List.of(
                () -> node.init(INIT_OPTIONS),
                () -> node.restore(BACKUP, SwarmLifecycle.Addresses.CHOSEN),
                () -> node.join(joinOptions("manager")));

        for (ThrowingCallable command : commands) {
            assertThatThrownBy(command).hasMessage(components.raftFailure);
            assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
            assertThat(directory.resolve("raft")).doesNotExist();
        }

        assertThat(components.events).doesNotContain("+skep.worker");
        components.raftFailure = "";
        node.init(INIT_OPTIONS);
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.ACTIVE);
    }

    @Test
    void demotesOldManagersAndKeepsTasks() throws Exception {
        String id = node.restore(BACKUP, SwarmLifecycle.Addresses.CHOSEN);

        await("+skep.leader");
        assertThat(keys.calls()).containsExactly("create under then");
        assertThat(node.status().clusterId()).isEqualTo(FakeKeys.CLUSTER);
        View now = components.store.view();
        assertThat(now.cluster().orElseThrow().hasUpgrade()).isFalse();
        assertThat(now.nodes().get(id).orElseThrow().getRole()).isEqualTo(NodeRole.NODE_ROLE_MANAGER);
        assertThat(now.nodes().get("m").orElseThrow().getRole()).isEqualTo(NodeRole.NODE_ROLE_WORKER);
        assertThat(now.nodes().get("w")).isPresent();
        assertThat(Revisions.of(now, "s"))
                .extracting(revision -> Times.instant(revision.getMeta().getCreatedAt()))
                .containsExactly(DEPLOYED);
        Service service = now.services().get("s").orElseThrow();
        assertThat(now.tasks().get("present").orElseThrow().getSpecVersion()).isEqualTo(service.getSpecVersion());
        // A later update gets a version from the new log, which must not match any restored task.
        assertThat(service.getSpecVersion().getIndex()).isZero();
        assertThat(now.tasks().get("outdated").orElseThrow().getSpecVersion().getIndex())
                .isOne();
    }

    /** A single large log entry would delay Raft heartbeats to managers that join. */
    @Test
    void writesLargeBackupInBatches() throws Exception {
        List<ObjectChange> objects = new ArrayList<>();
        objects.add(ObjectChange.newBuilder()
                .setCluster(Cluster.newBuilder().setId(FakeKeys.CLUSTER))
                .build());
        for (int i = 0; i < 3; i++) {
            ConfigSpec large = ConfigSpec.newBuilder()
                    .setAnnotations(Annotations.newBuilder().setName("large" + i))
                    .setData(ByteString.copyFrom(new byte[600_000]))
                    .build();
            objects.add(ObjectChange.newBuilder()
                    .setConfig(Config.newBuilder().setId("c" + i).setSpec(large))
                    .build());
        }

        node.restore(Backup.of(Instant.EPOCH, "old", "0.1.0", objects), SwarmLifecycle.Addresses.CHOSEN);

        View now = components.store.view();
        assertThat(now.cluster()).isPresent();
        assertThat(now.configs().all())
                .hasSize(3)
                .extracting(config -> config.getMeta().getVersion().getIndex())
                .doesNotHaveDuplicates();
    }

    @Test
    void refusesBackupThatDoesNotFit() {
        Cluster.Builder cluster = BACKUP.cluster().toBuilder();
        cluster.getSpecBuilder().getOrchestrationBuilder().setTaskHistoryRetentionLimit(1000);
        Service.Builder service = Service.newBuilder().setId("s");
        service.getSpecBuilder().getReplicatedBuilder().setReplicas(1_000_000);
        Backup large = Backup.of(
                Instant.EPOCH,
                "old",
                "0.1.0",
                List.of(
                        ObjectChange.newBuilder().setCluster(cluster).build(),
                        ObjectChange.newBuilder().setService(service).build()));

        assertCode("CAPACITY_EXCEEDED", () -> node.restore(large, SwarmLifecycle.Addresses.CHOSEN));
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
    }

    @Test
    void failedRestoreLeavesNoState() throws Exception {
        components.electable = false;
        node.close();
        startNode(SHORT_TIMEOUTS);
        assertCode("NO_LEADER", () -> node.restore(BACKUP, SwarmLifecycle.Addresses.CHOSEN));

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
        node.close();
        startNode();
        components.electable = true;
        node.init(INIT_OPTIONS);
    }
}
