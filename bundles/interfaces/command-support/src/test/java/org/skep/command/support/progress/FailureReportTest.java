package org.skep.command.support.progress;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;

class FailureReportTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

    @Test
    void namesTheNodesThatAreNotAvailable() throws InterruptedException {
        Node.Builder down = Fakes.node("n3", "host3", false).toBuilder();
        down.getStatusBuilder().setState(NodeStatus.State.DOWN);
        control.nodes.add(Fakes.node());
        control.nodes.add(down.build());
        Service web = Fakes.service("web", 1);
        String error = "no suitable node (1 node not available for new tasks)";
        Task.Builder pending = Fakes.failed(Fakes.task(web, 1, 1, TaskState.PENDING), error).toBuilder();
        pending.getStatusBuilder().setReason(TaskStatus.Reason.NODES_UNAVAILABLE);
        DeploymentTracker tracker = new DeploymentTracker(DeploymentTracker.Options.DEFAULT);
        tracker.observe(Goal.CHANGED, Fakes.serviceStatus(Fakes.NOW, web, pending.build()), Fakes.NOW);

        new FailureReport(control, session).print(tracker.status(Fakes.NOW));

        assertThat(session.stderr()).contains(error + "\n  not available: host3 is down\n");
    }
}
