package org.skep.shell.commands.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.control.Managers;
import org.skep.protocol.upgrade.Release;

class SwarmUpgradeTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session =
            new FakeSession().file("skep.tar.gz", "skep 2.0.0").file("notes.txt", "no archive");

    @BeforeEach
    void setUp() {
        control.cluster.status = Managers.newBuilder()
                .setAnsweredBy("node1")
                .setLeader("node1")
                .setTerm(1)
                .setCommitIndex(1)
                .setAppliedIndex(1)
                .build();
        for (int n = 1; n <= 4; n++) {
            Node.Builder node = Fakes.node("node" + n, "host" + n, n == 1).toBuilder();
            node.getDescriptionBuilder().setSkepVersion("1.0.0");
            control.nodes.add(node.build());
        }
    }

    private String run(String... words) {
        return CommandRunner.print(CommandRunner.run(new SwarmUpgrade(control), session, words));
    }

    private void change(int number, Consumer<Node.Builder> change) {
        Node.Builder node = control.nodes.get(number - 1).toBuilder();
        change.accept(node);
        control.nodes.set(number - 1, node.build());
    }

    @Test
    void plansStartsAndReportsUpgrade() {
        assertThat(run("--dry-run", "skep.tar.gz")).isEqualTo("""
                STEP  NODE   FROM   TO
                1     host2  1.0.0  2.0.0
                2     host3  1.0.0  2.0.0
                3     host4  1.0.0  2.0.0
                4     host1  1.0.0  2.0.0""");
        assertThat(control.upgrades.upgrade.hasTo()).isFalse();

        assertThat(run("skep.tar.gz")).startsWith("Upgrading the nodes to 2.0.0: run");
        change(1, node -> node.getDescriptionBuilder().getNextVersionBuilder().setReady("2.0.0"));
        change(2, node -> node.getDescriptionBuilder().setSkepVersion("2.0.0"));
        change(3, node -> node.getDescriptionBuilder().getNextVersionBuilder().setProblem("no room"));
        change(4, node -> node.getStatusBuilder().setState(NodeStatus.State.DOWN));
        control.upgrades.upgrade = control.upgrades.upgrade.toBuilder()
                .setObstacle("host3: no room")
                .build();
        assertThat(run()).isEqualTo("""
                NODE   VERSION  STATE   ERROR
                host1  1.0.0    Ready
                host2  2.0.0    Done
                host3  1.0.0    Failed  no room
                host4  1.0.0    Down""");
        assertThat(session.stderr()).isEqualTo("From 1.0.0 to 2.0.0: 1 of 4 nodes; paused: host3: no room\n");

        change(2, node -> node.getDescriptionBuilder().getNextVersionBuilder().setStarting(true));
        control.upgrades.upgrade =
                control.upgrades.upgrade.toBuilder().addRestarting("node2").build();
        assertThat(run()).contains("host2  2.0.0    Restarting");

        assertThat(run("--rollback")).startsWith("Upgrading the nodes to 1.0.0");
        control.upgrades.upgrade = control.upgrades.upgrade.toBuilder()
                .setFrom(Release.newBuilder().setVersion("2.0.0"))
                .setRollback(true)
                .build();
        assertThat(run("--dry-run", "--rollback")).isEqualTo("""
                STEP  NODE   FROM   TO
                1     host2  2.0.0  1.0.0""");
    }

    @Test
    void uploadsSignature() {
        session.file("skep.sig", "signed");
        run("--signature", "skep.sig", "skep.tar.gz");
        assertThat(control.upgrades.upgrade.getTo().getSignature().toStringUtf8())
                .isEqualTo("signed");
    }

    @ParameterizedTest
    @CsvSource({
        "--signature notes.txt, --signature needs FILE",
        "notes.txt, this is no archive of Skep",
        "--rollback skep.tar.gz, cannot be combined with --rollback",
        "--dry-run, needs FILE or --rollback"
    })
    void rejectsInvalidArguments(String line, String reason) {
        assertThatThrownBy(() -> run(line.split(" "))).hasMessageContaining(reason);
        assertThat(control.upgrades.upgrade.hasTo()).isFalse();
    }
}
