package org.skep.shell.commands.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.Outcome;
import org.skep.api.command.StillRunning;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Annotations;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.NodeTLSInfo;
import org.skep.protocol.RaftMemberStatus.Reachability;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.TaskList;
import org.skep.protocol.volume.VolumeMove;
import org.skep.rules.ConstraintRejection;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.shell.commands.testing.FakeSwarm;
import picocli.CommandLine.ParameterException;

class NodeCommandsTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

    @BeforeEach
    void populate() {
        control.nodes.add(Fakes.node());
        control.nodes.add(Fakes.node("node2aaaaaaaaaaaaaaaaaaaa", "host10", false));
        control.nodes.add(Fakes.node("node3aaaaaaaaaaaaaaaaaaaa", "host2", false));
    }

    private String list(String... words) {
        return CommandRunner.print(CommandRunner.run(new NodeLs(control, new FakeSwarm()), session, words));
    }

    @Test
    void listsNodes() {
        assertThat(list()).isEqualTo("""
                        ID                           HOSTNAME  STATUS  AVAILABILITY  MANAGER STATUS  ENGINE VERSION
                        node1aaaaaaaaaaaaaaaaaaaa *  host1     Ready   Active        Leader          0.1.0
                        node3aaaaaaaaaaaaaaaaaaaa    host2     Ready   Active                        0.1.0
                        node2aaaaaaaaaaaaaaaaaaaa    host10    Ready   Active                        0.1.0""");
        assertThat(list("-q")).startsWith("node1aaaaaaaaaaaaaaaaaaaa\n");
        assertThat(list("-q", "-f", "role=worker", "-f", "name=host1")).isEqualTo("node2aaaaaaaaaaaaaaaaaaaa");
        assertThatThrownBy(() -> list("-f", "x=y")).hasMessageContaining("node.label");
    }

    @Test
    void showsWhyANodeCannotStartTasks() {
        Node.Builder node = Fakes.node("node4aaaaaaaaaaaaaaaaaaaa", "host4", false).toBuilder();
        node.getDescriptionBuilder().setProblem("the disk of /data is full");
        control.nodes.add(node.build());

        assertThat(list()).contains("ENGINE VERSION  PROBLEM").containsPattern("host4 +Ready .* of /data is full");
    }

    @Test
    void showsNonVoterAsJoining() {
        control.nodes.replaceAll(node -> node.getDescription().getHostname().equals("host2")
                ? node.toBuilder()
                        .setManagerStatus(ManagerStatus.newBuilder().setAddr("10.0.0.2:2377"))
                        .build()
                : node);
        Outcome.Table<?> table = (Outcome.Table<?>) CommandRunner.run(new NodeLs(control, new FakeSwarm()), session);
        assertThat(column(table, "ManagerStatus")).containsExactly("Leader", "Joining", "");
    }

    @Test
    void inspectsNodes() {
        Outcome outcome = CommandRunner.run(new NodeInspect(control), session, "self");
        Map<String, Object> node = ((Outcome.Objects) outcome).objects().get(0);
        assertThat(node)
                .containsEntry("ID", Fakes.NODE)
                .containsEntry("Status", Map.of("State", "ready", "Addr", "10.0.0.1"))
                .containsEntry(
                        "ManagerStatus", Map.of("Leader", true, "Reachability", "reachable", "Addr", "10.0.0.1:2377"));
        control.nodes.add(Node.newBuilder()
                .setId("node4")
                .setManagerStatus(ManagerStatus.getDefaultInstance())
                .build());
        Outcome.Objects other = (Outcome.Objects) CommandRunner.run(new NodeInspect(control), session, "node4");
        assertThat(other.objects().get(0).get("ManagerStatus").toString())
                .as("scripts read the Leader field of every manager")
                .contains("Leader=false");
        assertThat(node.get("Spec").toString()).isEqualTo("{Labels={}, Role=manager, Availability=active}");
    }

    @Test
    void prettyPrintsNodes() {
        assertThat(CommandRunner.print(CommandRunner.run(new NodeInspect(control), session, "--pretty", "host1")))
                .isEqualTo("""
                        ID:                     node1aaaaaaaaaaaaaaaaaaaa
                        Hostname:               host1
                        Joined at:              2026-11-20T11:00:00Z
                        Status:
                         State:                 Ready
                         Availability:          Active
                         Address:               10.0.0.1
                        Manager Status:
                         Address:               10.0.0.1:2377
                         Raft Status:           Reachable
                         Leader:                Yes
                        Platform:
                         Operating System:      linux
                         Architecture:          x86_64
                        Resources:
                         CPUs:                  2
                         Memory:                4GiB
                        Plugins:
                         Network:               bridge, host
                         Volume:                local
                        Engine Version:         0.1.0""");
    }

    @Test
    void updatesNodes() {
        CommandRunner.run(
                new NodeUpdate(control),
                session,
                "--availability",
                "drain",
                "--label-add",
                "a=1",
                "--label-add",
                "b=2",
                "host1");
        Outcome outcome =
                CommandRunner.run(new NodeUpdate(control), session, "--label-rm", "a", "--label-add", "b=3", "host1");
        assertThat(CommandRunner.print(outcome)).isEqualTo("host1");
        assertThat(control.nodes.get(0).getSpec())
                .returns(NodeSpec.Availability.DRAIN, NodeSpec::getAvailability)
                .returns(Map.of("b", "3"), spec -> spec.getAnnotations().getLabelsMap());
    }

    private NodeRole desired(int node) {
        return control.nodes.get(node).getSpec().getDesiredRole();
    }

    @Test
    void changesRoles() {
        assertThat(CommandRunner.print(
                        CommandRunner.run(new NodePromote(control), session, "host2", "nope", "host1", "host10")))
                .isEqualTo("""
                        Node host2 promoted to a manager in the swarm.
                        Node host10 promoted to a manager in the swarm.
                        Node host1 is already a manager.
                        Error: no such node: nope""");
        assertThat(session.stderr()).contains("host2: is a manager. ");
        assertThat(desired(2)).isEqualTo(NodeRole.NODE_ROLE_MANAGER);
        assertThat(CommandRunner.print(CommandRunner.run(new NodeDemote(control), session, "host2")))
                .isEqualTo("Manager host2 demoted in the swarm.");
        assertThat(CommandRunner.print(CommandRunner.run(new NodeDemote(control), session, "host2")))
                .isEqualTo("Node host2 is already a worker.");
        CommandRunner.run(new NodeUpdate(control), session, "--role", "manager", "host2");
        assertThat(desired(2)).isEqualTo(NodeRole.NODE_ROLE_MANAGER);
    }

    @Test
    void demotesTheLastCopyOnlyWithForce() {
        control.hasLastCopy = true;

        assertThat(CommandRunner.print(CommandRunner.run(new NodeDemote(control), session, "host1")))
                .contains("the node has the last copy");
        assertThat(CommandRunner.print(CommandRunner.run(new NodeDemote(control), session, "--force", "host1")))
                .isEqualTo("Manager host1 demoted in the swarm.");
    }

    @Test
    void asksBeforeThisNodeIsDemoted() {
        CommandRunner.run(new NodePromote(control), session, "host2");
        session.screen(80, 24).typing("n");

        assertThatThrownBy(() -> CommandRunner.run(new NodeDemote(control), session, "self"))
                .hasMessageContaining("not confirmed");
        assertThat(session.stderr()).contains("log in to another manager (host2)");
        assertThat(desired(0)).isEqualTo(NodeRole.NODE_ROLE_MANAGER);

        CommandRunner.run(new NodeDemote(control), session.typing("y"), "self");
        assertThat(desired(0)).isEqualTo(NodeRole.NODE_ROLE_WORKER);
    }

    @Test
    void promotionOfANodeThatIsDownFails() {
        control.roleChangeBlocker = "is down";
        Node.Builder node = control.nodes.get(2).toBuilder();
        node.getStatusBuilder().setState(NodeStatus.State.DOWN);
        control.nodes.set(2, node.build());

        assertThat(CommandRunner.print(CommandRunner.run(new NodePromote(control), session, "host2")))
                .startsWith("Error: node host2 is down, and is not a manager yet");
    }

    @Test
    void promotionReportsAtOnceThatThisNodeWasDemoted() {
        control.afterNodeUpdate = () -> control.leader.on(ControlGrpc.getGetNodeMethod(), request -> {
            throw SkepException.state(ErrorCodes.NOT_A_MANAGER, "this node is not a swarm manager", "");
        });

        assertThat(CommandRunner.print(CommandRunner.run(new NodePromote(control), session, "--timeout=1ms", "host2")))
                .contains("cannot follow the promotion of node host2", "continues");
    }

    /** Makes host2 a manager that never renews its certificate. */
    private void givenSilentManager(NodeStatus.State state) {
        Node.Builder node = Fakes.node(control.nodes.get(2).getId(), "host2", true).toBuilder();
        node.getCertificateBuilder().setRole(NodeRole.NODE_ROLE_MANAGER);
        node.getStatusBuilder().setState(state);
        control.nodes.set(2, node.build());
    }

    @Test
    void demotionWaitsForTheNodeItself() {
        givenSilentManager(NodeStatus.State.READY);

        assertThat(CommandRunner.print(CommandRunner.run(new NodeDemote(control), session, "--timeout=1ms", "host2")))
                .startsWith("Error: node host2 is not a worker after 1ms");
        assertThatThrownBy(() ->
                        CommandRunner.run(new NodeUpdate(control), session, "--role=worker", "--timeout=1ms", "host2"))
                .hasMessageStartingWith("node host2 is not a worker after 1ms");
    }

    @Test
    void demotionWaitsForANodeThatIsStillStarting() {
        for (NodeStatus.State state : List.of(NodeStatus.State.UNKNOWN, NodeStatus.State.DOWN)) {
            givenSilentManager(state);
            Node.Builder node = control.nodes.get(2).toBuilder();
            node.getManagerStatusBuilder().setReachability(Reachability.UNREACHABLE);
            control.nodes.set(2, node.build());

            assertThat(CommandRunner.print(
                            CommandRunner.run(new NodeDemote(control), session, "--timeout=1ms", "host2")))
                    .startsWith("Error: node host2 is not a worker after 1ms");
        }
    }

    @Test
    @Tag("slow")
    void demotionOfANodeThatIsDownSucceedsWithAWarning() {
        givenSilentManager(NodeStatus.State.DOWN);

        assertThat(CommandRunner.print(CommandRunner.run(new NodeDemote(control), session, "host2")))
                .isEqualTo("Manager host2 demoted in the swarm.");
        assertThat(session.stderr()).contains("warning: node host2 cannot be reached");
    }

    @Test
    void ownDemotionPrintsNoErrorsOfItsPolls() {
        Node self = control.nodes.get(0);
        Deque<String> errors = new ArrayDeque<>(List.of("PERMISSION_DENIED", ErrorCodes.NOT_A_MANAGER));
        control.leader.on(ControlGrpc.getGetNodeMethod(), request -> {
            if (desired(0) == NodeRole.NODE_ROLE_WORKER) {
                throw SkepException.state(errors.remove(), "this call requires a manager", "");
            }
            return self;
        });

        assertThat(CommandRunner.print(CommandRunner.run(new NodeDemote(control), session, "self")))
                .isEqualTo("Manager self demoted in the swarm.");
        assertThat(errors).isEmpty();
        assertThat(session.stderr()).doesNotContain("requires a manager");
    }

    @Test
    void reportsBlockedRoleChange() {
        control.roleChangeBlocker = "cannot be given a vote yet: it does not answer";
        assertThat(CommandRunner.print(CommandRunner.run(new NodePromote(control), session, "--timeout=1ms", "host2")))
                .startsWith("Error: node host2 is not a manager after 1ms; the node cannot be given a vote yet");
        assertThat(session.stderr()).startsWith("host2: becoming a manager; the node cannot be given a vote yet");
        assertThat(CommandRunner.print(CommandRunner.run(new NodeInspect(control), session, "--pretty", "host2")))
                .contains("Message:", "cannot be given a vote yet: it does not answer");
    }

    @Test
    void removesNodes() {
        assertThat(CommandRunner.print(
                        CommandRunner.run(new NodeRm(control, new FakeFeatures()), session, "host2", "nope")))
                .isEqualTo("Error: node host2 is not down\nError: no such node: nope");
        assertThat(CommandRunner.print(
                        CommandRunner.run(new NodeRm(control, new FakeFeatures()), session, "-f", "host2")))
                .isEqualTo("host2");
        assertThat(control.nodes).hasSize(2);
    }

    @Test
    void drainsNode() {
        addTasks();
        assertThat(CommandRunner.print(CommandRunner.run(new NodeDrain(control), session, "host1")))
                .isEqualTo("host1");
        assertThat(control.nodes.get(0).getSpec().getAvailability()).isEqualTo(NodeSpec.Availability.DRAIN);
        assertThat(control.tasks).hasSize(2);
    }

    private void addTasks() {
        control.tasks.add(Fakes.task(Fakes.service("web", 2), 1, 1, TaskState.RUNNING));
        control.tasks.add(Fakes.task(Fakes.service("web", 2), 2, 1, TaskState.RUNNING));
    }

    @Test
    void drainWaitsUntilEmpty() {
        addTasks();
        Instant[] now = {Fakes.NOW};
        NodeDrain command = new NodeDrain(control, () -> {
            // One task ends on each clock read after the first.
            if (!now[0].equals(Fakes.NOW) && !control.tasks.isEmpty()) {
                control.tasks.remove(0);
            }
            now[0] = now[0].plusSeconds(1);
            return now[0];
        });
        assertThat(CommandRunner.print(CommandRunner.run(command, session, "--wait", "--timeout", "1m", "host1")))
                .isEqualTo("host1");
        assertThat(session.stderr()).isEqualTo("""
                2 of 2 tasks still on host1
                1 of 2 tasks still on host1
                """);
    }

    @Test
    void drainFailsIfAVolumeCannotMove() {
        control.volumes.add(Volume.newBuilder()
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("data")))
                .setMove(VolumeMove.newBuilder()
                        .setDrain(true)
                        .setFromNodeId(control.nodes.get(0).getId())
                        .setPhase(VolumeMove.Phase.FAILED)
                        .setError("rsync is not installed"))
                .build());

        assertThatThrownBy(() -> CommandRunner.run(new NodeDrain(control), session, "--wait", "host1"))
                .hasMessage("cannot drain node host1: volume data cannot move: rsync is not installed");
        assertThat(CommandRunner.print(
                        CommandRunner.run(new NodeDrain(control), session, "--wait", "--force", "host1")))
                .isEqualTo("host1");
        assertThat(control.nodes.get(0).getSpec().getForceDrain()).isTrue();
    }

    @Test
    void repeatedDrainReportsAFailingReplacement() {
        Service web = Fakes.service("web", 1);
        control.services.add(web);
        control.tasks.add(Fakes.task(web, 1, 1, TaskState.SHUTDOWN).toBuilder()
                .setDesiredState(TaskState.SHUTDOWN)
                .build());
        Task.Builder replacement =
                Fakes.task(web, 1, 2, TaskState.STARTING).toBuilder().setNodeId("other");
        replacement.getCrashLoopBuilder().setFailures(2);
        control.tasks.add(replacement.build());

        assertThatThrownBy(() -> CommandRunner.run(new NodeDrain(control), session, "--wait", "host1"))
                .hasMessage("node host1 has no tasks, but task web.1 has failed");
    }

    @Test
    void drainTimesOut() {
        addTasks();
        // The task's container is still stopping.
        control.tasks.set(
                1,
                control.tasks.get(1).toBuilder()
                        .setStatus(ConstraintRejection.status())
                        .build());
        NodeDrain command = new NodeDrain(control, InstantSource.fixed(Fakes.NOW));
        assertThatThrownBy(() -> CommandRunner.run(command, session, "--wait", "--timeout", "0", "host1"))
                .hasMessage("2 tasks are still on host1 after 0s: web.1, web.2");
        assertThat(control.nodes.get(0).getSpec().getAvailability()).isEqualTo(NodeSpec.Availability.DRAIN);
        assertThatThrownBy(() -> CommandRunner.run(new NodeDrain(control), session, "--timeout", "1s", "host1"))
                .isInstanceOf(ParameterException.class)
                .hasMessage("--timeout requires --wait");
    }

    @Test
    void drainContinuesAfterInterrupt() {
        addTasks();
        control.leader.on(ControlGrpc.getListTasksOnNodeMethod(), request -> {
            if (control.nodes.get(0).getSpec().getAvailability() == NodeSpec.Availability.DRAIN) {
                Thread.currentThread().interrupt();
            }
            return TaskList.newBuilder().addAllTasks(control.tasks).build();
        });
        NodeDrain command = new NodeDrain(control);
        CommandRunner.commandLine(command).parseArgs("--wait", "host1");
        assertThatThrownBy(() -> command.run(session))
                .isInstanceOf(StillRunning.class)
                .hasMessageContaining("Node host1 is still draining");
    }

    @Test
    void drainIgnoresTasksOfDownNode() {
        addTasks();
        control.tasks.replaceAll(
                task -> task.toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
        Node.Builder lost = control.nodes.get(0).toBuilder();
        lost.getStatusBuilder().setState(NodeStatus.State.DOWN);
        control.nodes.set(0, lost.build());
        assertThat(CommandRunner.print(CommandRunner.run(new NodeDrain(control), session, "--wait", "host1")))
                .isEqualTo("host1");
    }

    @Test
    void showsTlsStatus() {
        Node.Builder node = control.nodes.get(0).toBuilder();
        node.getDescriptionBuilder()
                .setTlsInfo(NodeTLSInfo.newBuilder()
                        .setTrustRoot(ByteString.copyFromUtf8(control.cluster.rootCertificate()))
                        .setCertIssuerSubject(ByteString.copyFromUtf8("subject"))
                        .setCertIssuerPublicKey(ByteString.copyFromUtf8("key")));
        control.nodes.set(0, node.build());
        assertThat(CommandRunner.print(CommandRunner.run(new NodeInspect(control), session, "--pretty", "host1")))
                .endsWith("""
                        TLS Info:
                         TrustRoot:
                        -----BEGIN CERTIFICATE-----
                        root1
                        -----END CERTIFICATE-----
                         Issuer Subject:        c3ViamVjdA==
                         Issuer Public Key:     a2V5""");
        Outcome outcome = CommandRunner.run(new NodeInspect(control), session, "host1");
        assertThat(((Outcome.Objects) outcome)
                        .objects()
                        .get(0)
                        .get("Description")
                        .toString())
                .contains("CertIssuerSubject=c3ViamVjdA==");
        Outcome.Table<?> table = (Outcome.Table<?>)
                CommandRunner.run(new NodeLs(control, new FakeSwarm()), session, "--format", "{{.TLSStatus}}");
        assertThat(column(table, "TLSStatus")).containsExactly("Ready", "Unknown", "Unknown");
    }

    private static <T> List<Object> column(Outcome.Table<T> table, String field) {
        Column<T> column = table.columns().stream()
                .filter(c -> c.field().equals(field))
                .findFirst()
                .orElseThrow();
        return table.rows().stream()
                .<Object>map(row -> column.value().apply(row))
                .toList();
    }

    @Test
    void rejectsInvalidUpdates() {
        assertThatThrownBy(() -> CommandRunner.run(new NodeUpdate(control), session, "--role", "boss", "host1"))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("boss");
        assertThatThrownBy(() -> CommandRunner.run(new NodeUpdate(control), session, "--availability", "gone", "host1"))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("gone");
        assertThatThrownBy(() -> CommandRunner.run(new NodeUpdate(control), session, "nope"))
                .hasMessage("no such node: nope");
    }

    @Test
    void listsTasksOfThisNodeByDefault() {
        control.tasks.add(Fakes.task(Fakes.service("web", 1), 1, 1, TaskState.RUNNING));
        NodePs command = new NodePs(control, new MemoryBudget(), InstantSource.fixed(Fakes.NOW));
        assertThat(CommandRunner.print(CommandRunner.run(command, session))).contains("web.1");
        NodePs other = new NodePs(control, new MemoryBudget(), InstantSource.fixed(Fakes.NOW));
        assertThat(CommandRunner.print(CommandRunner.run(other, session, "host2", "nope")))
                .doesNotContain("web.1")
                .endsWith("Error: no such node: nope");
    }

    @Test
    void progressQuotesAStatusMessageThatIsNotAboutTheRoleChange() {
        control.roleChangeBlocker = "heartbeat failure; is waiting for the leader to promote it";
        Node.Builder node = control.nodes.get(2).toBuilder();
        node.getStatusBuilder().setState(NodeStatus.State.DOWN);
        control.nodes.set(2, node.build());

        assertThat(CommandRunner.print(CommandRunner.run(new NodePromote(control), session, "host2")))
                .contains("yet; heartbeat failure; the node is waiting for the leader to promote it");
    }
}
