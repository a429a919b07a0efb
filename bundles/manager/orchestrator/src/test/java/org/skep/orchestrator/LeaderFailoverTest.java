package org.skep.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.orchestrator.OrchestratorFixture.replicated;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.Annotations;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateConfig;
import org.skep.store.Kind;

/** Tests how a new leader handles changes that occurred while there was no leader. */
class LeaderFailoverTest {

    private final OrchestratorFixture swarm = new OrchestratorFixture().start();

    @BeforeEach
    void addNode() {
        swarm.node("n1");
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILED", "REJECTED", "COMPLETE"})
    void restartsEndedTaskAfterDelay(TaskState end) {
        swarm.create(replicated("web", 2));
        swarm.stopLeader();
        swarm.end(swarm.running("web").get(0), end);
        swarm.start();
        assertThat(swarm.running("web")).hasSize(1);
        swarm.advance(Duration.ofSeconds(2));

        assertThat(swarm.running("web")).hasSize(2);
        assertThat(swarm.tasks("web")).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({"down", "drained", "deleted"})
    void replacesTasksOfUnavailableNodeImmediately(String event) {
        swarm.create(replicated("web", 2).setUpdate(UpdateConfig.newBuilder().setParallelism(2)));
        swarm.node("n2");
        swarm.stopLeader();
        applyNodeEvent("n1", event);
        swarm.start();

        assertThat(swarm.running("web"))
                .filteredOn(TaskStates::isActive)
                .hasSize(2)
                .extracting(Task::getNodeId)
                .containsOnly("n2");
    }

    @ParameterizedTest
    @EnumSource(names = {"SHUTDOWN", "ORPHANED"})
    void replacesTasksLostWithTheirNode(TaskState end) {
        ServiceSpec.Builder spec = replicated("web", 1);
        spec.getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.ON_FAILURE);
        swarm.create(spec);
        swarm.node("n2");
        swarm.stopLeader();
        swarm.end(swarm.running("web").get(0), end);
        applyNodeEvent("n1", "deleted");
        swarm.start();

        assertThat(nodes()).containsExactly("n2");
    }

    private void applyNodeEvent(String node, String event) {
        switch (event) {
            case "down" -> swarm.down(node);
            case "drained" -> swarm.drain(node);
            case "paused" -> available(node, Availability.PAUSE);
            default -> {
                swarm.store.write(tx -> tx.delete(Kind.NODE, node));
                swarm.settle();
            }
        }
    }

    private void available(String node, Availability availability) {
        swarm.changeNode(node, n -> n.setSpec(n.getSpec().toBuilder().setAvailability(availability)));
    }

    @Test
    void removesTasksOfRemovedService() {
        swarm.create(replicated("web", 2));
        swarm.stopLeader();
        swarm.remove("web");
        swarm.start();
        swarm.advance(Duration.ofSeconds(1));

        assertThat(swarm.tasks("web")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"5", "1", "0"})
    void appliesReplicaChange(int replicas) {
        swarm.create(replicated("web", 3));
        swarm.stopLeader();
        swarm.scale("web", replicas);
        swarm.start();

        assertThat(swarm.running("web")).hasSize(replicas);
    }

    @Test
    void doesNotExtendWaitForOldTask() {
        swarm.create(replicated("web", 1));
        swarm.node("n2");
        swarm.nodesIgnoreStops();
        swarm.drain("n1");
        swarm.advance(Duration.ofSeconds(40));
        swarm.failOver();
        swarm.advance(Duration.ofSeconds(19));
        assertThat(swarm.running("web")).extracting(Task::getNodeId).containsExactly("n1");
        swarm.advance(Duration.ofSeconds(2));

        assertThat(swarm.running("web")).extracting(Task::getNodeId).containsExactlyInAnyOrder("n1", "n2");
    }

    @Test
    void waitsForStopGracePeriodOfOldTask() {
        ServiceSpec.Builder spec = replicated("db", 1);
        spec.getTaskBuilder().getContainerBuilder().setStopGracePeriod(OrchestratorFixture.seconds(180));
        swarm.create(spec);
        swarm.node("n2");
        swarm.nodesIgnoreStops();
        swarm.drain("n1");
        swarm.advance(Duration.ofSeconds(185));
        assertThat(swarm.running("db")).extracting(Task::getNodeId).containsExactly("n1");
        swarm.advance(Duration.ofSeconds(6));

        assertThat(swarm.running("db")).extracting(Task::getNodeId).containsExactlyInAnyOrder("n1", "n2");
    }

    @ParameterizedTest
    @CsvSource({"down, n1 n2", "drained, n2", "deleted, n2", "paused, n1 n2"})
    void stopsGlobalTasksOnIneligibleNodes(String event, String nodes) {
        swarm.node("n2");
        swarm.create(OrchestratorFixture.global("web"));
        swarm.stopLeader();
        applyNodeEvent("n1", event);
        swarm.start();
        swarm.advance(Duration.ofSeconds(1));

        assertThat(swarm.active("web")).extracting(Task::getNodeId).containsExactly(nodes.split(" "));
    }

    @Test
    void startsGlobalTasksOnNewNodes() {
        swarm.create(OrchestratorFixture.global("web"));
        swarm.stopLeader();
        swarm.node("n2");
        swarm.node("n3", n -> n.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN)));
        swarm.start();

        assertThat(nodes()).containsExactly("n1", "n2");
    }

    @Test
    void appliesConstraintsOfGlobalService() {
        swarm.node("n2");
        for (String node : List.of("n1", "n2")) {
            label(node, "zone", node.equals("n1") ? "east" : "west");
        }
        ServiceSpec.Builder spec = OrchestratorFixture.global("web");
        spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.labels.zone==east");
        swarm.create(spec);
        assertThat(nodes()).containsExactly("n1");
        swarm.stopLeader();
        label("n1", "zone", "west");
        label("n2", "zone", "east");
        swarm.start();

        assertThat(nodes()).containsExactly("n2");
    }

    private void label(String node, String key, String value) {
        swarm.changeNode(
                node,
                n -> n.setSpec(n.getSpec().toBuilder()
                        .setAnnotations(Annotations.newBuilder().putLabels(key, value))));
    }

    @Test
    void keepsOneGlobalTaskPerNode() {
        swarm.node("n2");
        swarm.create(OrchestratorFixture.global("web"));
        swarm.stopLeader();
        Task task = swarm.running("web").get(0);
        swarm.store.write(tx -> tx.create(task.toBuilder().setId("extra").build()));
        swarm.start();

        assertThat(nodes()).containsExactly("n1", "n2");
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILED", "REJECTED", "COMPLETE"})
    void restartsGlobalTaskOnSameNode(TaskState end) {
        swarm.node("n2");
        swarm.create(OrchestratorFixture.global("web"));
        swarm.stopLeader();
        swarm.end(swarm.running("web").get(0), end);
        swarm.start();
        assertThat(nodes()).containsExactly("n2");
        swarm.advance(Duration.ofSeconds(2));

        assertThat(nodes()).containsExactly("n1", "n2");
    }

    private List<String> nodes() {
        return swarm.running("web").stream().map(Task::getNodeId).toList();
    }
}
