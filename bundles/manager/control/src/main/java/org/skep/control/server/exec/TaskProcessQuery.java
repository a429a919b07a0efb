package org.skep.control.server.exec;

import java.util.List;
import org.skep.api.SkepException;
import org.skep.control.server.NodeFanOut;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.reach.Problem;
import org.skep.protocol.reach.ProcessList;
import org.skep.protocol.reach.ProcessQuestion;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.View;

/** Requests the process list of a running task from its node. */
record TaskProcessQuery(Task task) {

    /** @param options options for {@code ps} */
    ProcessList run(View view, NodeRequestBroker broker, String options) {
        ProcessQuestion request = ProcessQuestion.newBuilder()
                .setTaskId(task.getId())
                .setOptions(options)
                .build();
        Node node = view.nodes()
                .get(task.getNodeId())
                .orElseGet(() -> Node.newBuilder().setId(task.getNodeId()).build());
        ProcessList response = new NodeFanOut<>(
                        broker,
                        ReachRequest.newBuilder().setProcesses(request).build(),
                        (host, message) -> message.getProcesses(),
                        TaskProcessQuery::unreachable)
                .send(List.of(node))
                .get(node.getId());
        if (response.hasProblem()) {
            throw SkepException.state(
                    response.getProblem().getCode(), response.getProblem().getMessage(), "");
        }
        return response;
    }

    private static ProcessList unreachable(String reason) {
        return ProcessList.newBuilder()
                .setProblem(Problem.newBuilder().setCode("NODE_UNREACHABLE").setMessage(reason))
                .build();
    }
}
