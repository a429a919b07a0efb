package org.skep.orchestrator.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.orchestrator.OrchestratorFixture.global;
import static org.skep.orchestrator.OrchestratorFixture.replicated;
import static org.skep.orchestrator.OrchestratorFixture.seconds;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.orchestrator.OrchestratorFixture;
import org.skep.protocol.EngineDescription;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.reach.FromNode;

class ImagePreparationTest {

    private static final String MISSING = "no such image: v2";

    private final OrchestratorFixture swarm = new OrchestratorFixture().start();
    private List<Task> oldTasks;

    private void update(ServiceSpec.Builder spec, String... nodes) {
        swarm.pulls.manual = true;
        for (String id : nodes) {
            swarm.node(
                    id,
                    node -> node.setDescription(node.getDescription().toBuilder()
                            .setEngine(EngineDescription.newBuilder()
                                    .setEngineVersion(id.equals("dockerd") ? "28.0.0" : ""))
                            .addLocalImages(id.equals("x") ? "v2:latest" : "other:1")));
        }
        swarm.create(spec);
        oldTasks = swarm.tasks("web");
        swarm.image("web", "v2");
    }

    private void respond(String node, String error) {
        FromNode.Builder response = FromNode.newBuilder();
        response.getImagePullBuilder().setError(error);
        swarm.pulls.open.remove(node).take(response.build());
        swarm.advance(Duration.ofSeconds(1));
    }

    private UpdateStatus status() {
        return swarm.service("web").getUpdateStatus();
    }

    @Test
    void keepsTheOldTaskUntilItsNodeHasTheImage() {
        update(replicated("web", 1), "a");
        swarm.failOver();
        swarm.pulls.open.remove("a").end();
        swarm.advance(Duration.ofSeconds(30));
        assertThat(swarm.tasks("web")).isEqualTo(oldTasks);
        assertThat(status().getImage().getPulling()).isTrue();

        respond("a", "");

        assertThat(swarm.images("web")).containsExactly("v2");
    }

    @ParameterizedTest
    @CsvSource({"PAUSE, PAUSED", "CONTINUE, PAUSED", "ROLLBACK, ROLLBACK_COMPLETED"})
    void failsWithoutStoppingATaskAndRestartsTheOldRevision(FailureAction action, UpdateState state) {
        update(replicated("web", 1).setUpdate(UpdateConfig.newBuilder().setFailureAction(action)), "a");
        respond("a", MISSING);

        assertThat(status().getState()).isEqualTo(state);
        assertThat(status().getFailure()).isEqualTo("node a cannot get the image: " + MISSING);
        assertThat(swarm.tasks("web")).isEqualTo(oldTasks);

        swarm.end(oldTasks.get(0), TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(2));
        assertThat(swarm.images("web")).containsExactly("v1");
    }

    @Test
    void prefersTheOnlyNodeThatHasTheImage() {
        update(replicated("web", 1), "a", "b", "x");
        assertThat(swarm.pulls.open).containsOnlyKeys("a", "x");
        respond("a", MISSING);
        respond("x", "");

        assertThat(status().getImage().getNodeIdsList()).containsExactly("x");
        assertThat(swarm.images("web")).containsExactly("v2");
    }

    @Test
    void failsIfATaskCannotLeaveANodeWithoutTheImage() {
        update(global("web"), "a", "x");
        respond("a", MISSING);
        respond("x", "");

        assertThat(status().getState()).isEqualTo(UpdateState.PAUSED);
        assertThat(swarm.tasks("web")).isEqualTo(oldTasks);
    }

    private void makeUnhealthy(String id) {
        swarm.changeNode(
                id,
                node -> node.setDescription(node.getDescription().toBuilder().setProblem("the disk is full")));
    }

    @Test
    void failsIfATaskCannotLeaveAnUnhealthyNode() {
        update(global("web"), "a", "x");
        makeUnhealthy("a");
        respond("x", "");
        swarm.advance(Duration.ofSeconds(10));

        assertThat(status().getMessage()).contains("paused", "cannot start the new task: the disk is full");
        assertThat(swarm.tasks("web")).isEqualTo(oldTasks);
    }

    @Test
    void waitsNeitherForDockerdNorForLostNodes() {
        update(global("web"), "a", "dockerd");
        assertThat(swarm.pulls.open).containsOnlyKeys("a");
        swarm.down("a");
        swarm.advance(Duration.ofSeconds(1));

        assertThat(swarm.images("web")).contains("v2");
    }

    @Test
    void cancelsThePullAfterTheMaximumWait() {
        update(replicated("web", 1).setUpdate(UpdateConfig.newBuilder().setMaxWait(seconds(5))), "a");
        swarm.advance(Duration.ofSeconds(7));

        assertThat(status().getMessage()).contains("paused", "has not ended after 5s");
        assertThat(swarm.pulls.open).isEmpty();
        assertThat(swarm.tasks("web")).isEqualTo(oldTasks);
    }

    @Test
    void cancelsThePullsWhenTheLeaderStops() {
        update(replicated("web", 1), "a");
        assertThat(swarm.pulls.open).containsOnlyKeys("a");

        swarm.stopLeader();

        assertThat(swarm.pulls.open).isEmpty();
    }
}
