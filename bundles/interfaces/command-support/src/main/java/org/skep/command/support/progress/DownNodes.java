package org.skep.command.support.progress;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.command.Session;
import org.skep.control.Control;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;

/**
 * Nodes that are down or removed. Such nodes cannot report that a task has stopped, so commands do not wait for those
 * nodes.
 */
public record DownNodes(Control control) {

    public boolean contains(String nodeId) {
        return !nodeId.isEmpty()
                && findNode(nodeId)
                        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                        .isEmpty();
    }

    /**
     * Warns that the given tasks of one service may still be running on down nodes. Prints nothing for an empty list.
     */
    public void warn(List<Task> tasks, Session session) {
        if (tasks.isEmpty()) {
            return;
        }
        String service = tasks.get(0).getServiceAnnotations().getName();
        String nodes = tasks.stream()
                .map(Task::getNodeId)
                .distinct()
                .map(this::hostname)
                .collect(Collectors.joining(", "));
        String warning = "WARNING! Tasks of service " + service + " may still run on nodes that are down: " + nodes;
        session.err().println(warning);
    }

    private String hostname(String nodeId) {
        return findNode(nodeId).map(node -> node.getDescription().getHostname()).orElse(nodeId);
    }

    private Optional<Node> findNode(String nodeId) {
        return ServiceWaiter.find(() -> control.nodes().get(nodeId));
    }
}
