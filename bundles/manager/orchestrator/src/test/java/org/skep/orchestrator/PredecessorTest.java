package org.skep.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.orchestrator.OrchestratorFixture.global;
import static org.skep.orchestrator.OrchestratorFixture.replicated;
import static org.skep.orchestrator.OrchestratorFixture.spec;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateConfig;

/** Tests which task's anonymous volumes a new task gets, and that this task stays in the store until then. */
class PredecessorTest {

    private final OrchestratorFixture swarm = new OrchestratorFixture();

    @BeforeEach
    void start() {
        swarm.start();
        swarm.limitHistory(0);
        swarm.node("n1");
    }

    private Task withVolume(Task task) {
        swarm.store.write(tx -> {
            Task.Builder changed = tx.tasks().get(task.getId()).orElseThrow().toBuilder();
            changed.getStatusBuilder().addAnonymousVolumesBuilder().setTarget("/data");
            tx.update(changed.build());
        });
        swarm.settle();
        return task;
    }

    @Test
    void anUpdateNamesTheOldTaskOfEachSlot() {
        swarm.node("n2");
        swarm.create(replicated("web", 2));
        swarm.create(global("agent"));
        for (String service : new String[] {"web", "agent"}) {
            String[] old = swarm.running(service).stream().map(Task::getId).toArray(String[]::new);

            swarm.image(service, "v2");
            swarm.advance(Duration.ofSeconds(20));

            assertThat(swarm.running(service))
                    .extracting(Task::getPredecessorId)
                    .containsExactly(old);
        }
    }

    @Test
    void keepsTheTaskWithTheVolumesWhileItsReplacementsAreRejected() {
        swarm.create(replicated("web", 1));
        Task first = withVolume(swarm.running("web").get(0));
        swarm.setOutcome("v1", TaskState.REJECTED);

        swarm.end(first, TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(30));
        // Restarts have a random delay, so the reaper may have yet to delete the last rejected task.
        if (swarm.tasks("web").size() > 2) {
            swarm.advance(Duration.ofSeconds(1));
        }

        assertThat(swarm.tasks("web")).extracting(Task::getId).hasSize(2).contains(first.getId());
        assertThat(swarm.active("web")).extracting(Task::getPredecessorId).containsExactly(first.getId());

        swarm.setOutcome("v1", TaskState.RUNNING);
        swarm.advance(Duration.ofSeconds(70));

        assertThat(swarm.tasks("web")).extracting(Task::getPredecessorId).containsExactly(first.getId());
    }

    @Test
    void aRestartBesideAnOldTaskNamesTheTaskThatFailed() {
        swarm.create(replicated("web", 1)
                .setUpdate(UpdateConfig.newBuilder()
                        .setOrder(UpdateConfig.UpdateOrder.START_FIRST)
                        .setFailureAction(UpdateConfig.FailureAction.CONTINUE)));
        swarm.setOutcome("v2", TaskState.STARTING);
        swarm.image("web", "v2");
        swarm.advance(Duration.ofSeconds(1));
        Task starting = withVolume(swarm.active("web").get(1));

        swarm.end(starting, TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(1));

        assertThat(swarm.active("web")).extracting(Task::getPredecessorId).contains(starting.getId());
    }

    @Test
    void aNewReplicaHasNoPredecessor() {
        swarm.create(replicated("web", 1));
        withVolume(swarm.running("web").get(0));
        swarm.nodesIgnoreStops();

        swarm.scale("web", 0);
        swarm.scale("web", 1);

        assertThat(swarm.active("web")).extracting(Task::getPredecessorId).containsExactly("");
    }

    @Test
    void theNextRunOfAJobHasNoPredecessor() {
        swarm.create(
                spec("job", "v1").setReplicatedJob(ReplicatedJob.newBuilder().setTotalCompletions(1)));
        swarm.end(withVolume(swarm.running("job").get(0)), TaskState.COMPLETE);

        swarm.runAgain("job");

        assertThat(swarm.running("job")).extracting(Task::getPredecessorId).containsExactly("");
    }
}
