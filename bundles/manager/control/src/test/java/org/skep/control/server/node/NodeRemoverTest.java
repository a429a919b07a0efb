package org.skep.control.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerFixture;
import org.skep.control.testing.FakeConsensus;
import org.skep.protocol.BlacklistedCertificate;
import org.skep.protocol.Certificate;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.rules.ConstraintRejection;

class NodeRemoverTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String WORKER = "w".repeat(25);

    private final ManagerFixture manager = ManagerFixture.leading();
    private final FakeConsensus consensus = new FakeConsensus(ManagerFixture.NODE_ID);
    private final NodeOperations nodes = new NodeOperations(manager.access, Clock.fixed(NOW, ZoneOffset.UTC), List::of);

    @BeforeEach
    void twoNodes() {
        manager.access.bindConsensus(consensus);
        manager.store.write(tx -> tx.create(Cluster.newBuilder().setId("c").build()));
        manager.givenNode(ManagerFixture.NODE_ID, "alpha");
        manager.givenNode(WORKER, "beta");
    }

    private void given(NodeStatus.State state) {
        manager.store.write(tx -> {
            Node node = tx.nodes().get(WORKER).orElseThrow();
            tx.update(node.toBuilder()
                    .setStatus(NodeStatus.newBuilder().setState(state))
                    .build());
        });
    }

    private void given(String name, BlacklistedCertificate entry) {
        manager.store.write(tx -> tx.update(tx.cluster().orElseThrow().toBuilder()
                .putBlacklistedCertificates(name, entry)
                .build()));
    }

    private static BlacklistedCertificate expiring(Instant moment) {
        return BlacklistedCertificate.newBuilder()
                .setExpiry(Times.timestamp(moment))
                .build();
    }

    private Map<String, BlacklistedCertificate> revokedCertificates() {
        return manager.store.view().cluster().orElseThrow().getBlacklistedCertificatesMap();
    }

    private TaskState state(String task) {
        return manager.store
                .view()
                .tasks()
                .get(task)
                .map(Task::getStatus)
                .orElseThrow()
                .getState();
    }

    @Test
    void readyNodeRequiresForce() {
        assertRefused("NODE_NOT_DOWN", "node beta is not down", () -> nodes.remove("beta", false));

        nodes.remove("beta", true);

        assertRefused("NOT_FOUND", "no such node: beta", () -> nodes.remove("beta", true));
        assertThat(revokedCertificates()).containsOnlyKeys(WORKER);
    }

    @Test
    void removesNodeThatIsNotReady() {
        given(NodeStatus.State.DISCONNECTED);

        nodes.remove("beta", false);

        assertThat(manager.store.view().nodes().get(WORKER)).isEmpty();
    }

    @Test
    void rejectsRaftMemberEvenWithForce() {
        consensus.with(WORKER, false, false);
        given(NodeStatus.State.DOWN);

        assertRefused("NODE_IS_MANAGER", "demote it first", () -> nodes.remove("beta", true));
        assertRefused("NODE_IS_MANAGER", "node alpha", () -> nodes.remove("self", true));
    }

    @Test
    void orphansUnfinishedTasks() {
        manager.givenTask(
                ManagerFixture.task("running", "s", "web", 1, TaskState.RUNNING).setNodeId(WORKER));
        manager.givenTask(
                ManagerFixture.task("failed", "s", "web", 2, TaskState.FAILED).setNodeId(WORKER));
        manager.givenTask(ManagerFixture.task("elsewhere", "s", "web", 3, TaskState.RUNNING)
                .setNodeId(ManagerFixture.NODE_ID));
        manager.givenTask(ManagerFixture.task("rejected", "s", "web", 4, TaskState.REJECTED)
                .setNodeId(WORKER)
                .setStatus(ConstraintRejection.status()));

        nodes.remove("beta", true);

        assertThat(state("running")).isEqualTo(TaskState.ORPHANED);
        assertThat(state("rejected")).as("may still run").isEqualTo(TaskState.ORPHANED);
        assertThat(state("failed")).isEqualTo(TaskState.FAILED);
        assertThat(state("elsewhere")).isEqualTo(TaskState.RUNNING);
    }

    @Test
    void revokesCertificateUntilExpiry() throws IOException {
        given("a", expiring(NOW.plus(Duration.ofDays(1))));
        given("b", expiring(NOW.minus(Duration.ofDays(1))));
        ByteString pem;
        try (InputStream file = getClass().getResourceAsStream("/node.pem")) {
            pem = ByteString.readFrom(file);
        }
        manager.store.write(tx -> tx.update(tx.nodes().get(WORKER).orElseThrow().toBuilder()
                .setCertificate(Certificate.newBuilder().setCertificate(pem))
                .build()));

        nodes.remove("beta", true);

        assertThat(revokedCertificates()).containsOnlyKeys("a", WORKER);
        assertThat(Times.instant(revokedCertificates().get(WORKER).getExpiry()))
                .isAfter(Instant.parse("2126-01-01T00:00:00Z"));
    }
}
