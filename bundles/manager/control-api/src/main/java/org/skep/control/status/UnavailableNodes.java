package org.skep.control.status;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;

/**
 * Lists the unavailable nodes by name. The scheduler's error on a pending task gives only their number, because that
 * error keeps the wording of Docker swarm mode.
 */
public final class UnavailableNodes {

    private static final int MAX_NAMED = 5;

    private UnavailableNodes() {}

    /** Whether the task is pending and its error reports unavailable nodes. */
    public static boolean affect(Task task) {
        TaskStatus status = task.getStatus();
        return status.getState() == TaskState.PENDING && status.getReason() == TaskStatus.Reason.NODES_UNAVAILABLE;
    }

    /**
     * Returns a line such as {@code not available: host2 is drained, host3 is down}; empty if all nodes are available.
     */
    public static Optional<String> describe(Collection<Node> nodes) {
        List<String> descriptions = nodes.stream()
                .flatMap(node -> reason(node).map(reason -> Names.of(node) + " is " + reason).stream())
                .sorted()
                .toList();
        if (descriptions.isEmpty()) {
            return Optional.empty();
        }
        int shownCount = Math.min(descriptions.size(), MAX_NAMED);
        String rest = shownCount < descriptions.size() ? ", and " + (descriptions.size() - shownCount) + " more" : "";
        return Optional.of("not available: " + String.join(", ", descriptions.subList(0, shownCount)) + rest);
    }

    private static Optional<String> reason(Node node) {
        NodeStatus.State state = node.getStatus().getState();
        if (state != NodeStatus.State.READY) {
            return Optional.of(state.name().toLowerCase(Locale.ROOT));
        }
        return switch (node.getSpec().getAvailability()) {
            case DRAIN -> Optional.of("drained");
            case PAUSE -> Optional.of("paused");
            default -> Optional.empty();
        };
    }
}
