package org.skep.shell.commands.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.command.StillRunning;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Relocation;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.Move;

class SwarmRebalanceTest {

    private static final String PLAN = """
            TASK   FROM   TO
            web.1  host1  host2
            web.2  host1  host2""";

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();
    private final Service web = Fakes.service("web", 2);
    private final Task first = Fakes.task(web, 1, 1, TaskState.RUNNING);
    private final Task second = Fakes.task(web, 2, 1, TaskState.RUNNING);

    @BeforeEach
    void plan() {
        control.nodes.add(Fakes.node());
        control.nodes.add(Fakes.node("n2", "host2", false));
        control.tasks.addAll(List.of(first, second));
        control.cluster.moves = List.of(
                Move.newBuilder()
                        .setTask(first.getId())
                        .setFromNode(Fakes.NODE)
                        .setToNode("n2")
                        .build(),
                Move.newBuilder()
                        .setTask(second.getId())
                        .setFromNode(Fakes.NODE)
                        .setToNode("n2")
                        .build());
    }

    private String run(String... words) {
        return CommandRunner.print(CommandRunner.run(new SwarmRebalance(control), session, words));
    }

    @Test
    void dryRunShowsMoves() {
        assertThat(run("--dry-run")).isEqualTo(PLAN);
        assertThat(control.cluster.rebalanced).isZero();
    }

    @Test
    void detachDoesNotWait() {
        assertThat(run("-d", "--max-parallel", "3")).isEqualTo(PLAN);
        assertThat(control.cluster.rebalanced).isEqualTo(3);
    }

    @Test
    void waitsUntilAllTasksMoved() {
        control.cluster.whenRebalanced = control.tasks::clear;
        assertThat(run()).isEqualTo(PLAN);
        assertThat(session.stderr())
                .contains("overall progress: 2 out of 2 tasks moved")
                .contains("web.1: moved");
    }

    @Test
    void showsMovesInProgress() {
        Task moving = first.toBuilder()
                .setRelocation(Relocation.newBuilder().setNodeId("n2"))
                .build();
        Task there = Fakes.task(web, 1, 2, TaskState.STARTING).toBuilder()
                .setNodeId("n2")
                .build();
        control.tasks.replaceAll(task -> task == first ? moving : task);
        control.tasks.add(there);
        control.leader.tasks(() -> {
            if (!session.stderr().isEmpty()) {
                Thread.currentThread().interrupt();
            }
            return control.tasks;
        });
        assertThatThrownBy(this::run).hasCauseInstanceOf(StillRunning.class);
        assertThat(session.stderr())
                .contains("0 out of 2")
                .contains("web.1: moving")
                .contains("web.2: stayed");
    }

    @Test
    void aTaskThatIsReplacedOnItsOldNodeHasNotMoved() {
        Task arrived = Fakes.task(web, 2, 2, TaskState.RUNNING);
        control.tasks.clear();
        control.tasks.add(Fakes.task(web, 1, 1, TaskState.FAILED));
        control.tasks.add(Fakes.task(web, 1, 2, TaskState.RUNNING));
        control.tasks.add(Fakes.task(web, 2, 1, TaskState.SHUTDOWN));
        control.tasks.add(arrived.toBuilder().setNodeId("n2").build());

        assertThatThrownBy(this::run).hasMessage("1 of 2 tasks did not reach their new nodes: web.1");
    }

    @Test
    void reportsTasksThatDidNotMove() {
        assertThatThrownBy(this::run).hasMessage("2 of 2 tasks did not reach their new nodes: web.1, web.2");
        assertThatThrownBy(() -> run("--max-parallel", "0"))
                .hasMessageContaining("'0' is not a number of tasks: use 1 to");
    }
}
