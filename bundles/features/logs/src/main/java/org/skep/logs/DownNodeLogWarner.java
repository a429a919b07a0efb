package org.skep.logs;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.protocol.LogSelector;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.store.Change;
import org.skep.store.Changes;
import org.skep.store.View;

/**
 * Warns a client that follows logs when a node goes down that runs one of the followed tasks. Each instance serves one
 * store watch, on the store's apply thread.
 */
final class DownNodeLogWarner implements Consumer<Changes> {

    private final LogSelector selector;
    private final Consumer<String> warnings;
    private final Set<String> downNodeIds = new HashSet<>();

    DownNodeLogWarner(LogSelector selector, Consumer<String> warnings) {
        this.selector = selector;
        this.warnings = warnings;
    }

    @Override
    public void accept(Changes changes) {
        // The first notification of a watch has no changes, so check all nodes.
        if (changes.changes().isEmpty()) {
            changes.view().nodes().all().forEach(node -> checkNode(node, changes.view()));
        }
        for (Change change : changes.changes()) {
            changes.view().nodes().get(change.id()).ifPresent(node -> checkNode(node, changes.view()));
        }
    }

    private void checkNode(Node node, View view) {
        if (node.getStatus().getState() != NodeStatus.State.DOWN) {
            downNodeIds.remove(node.getId());
        } else if (downNodeIds.add(node.getId())
                && tasks(view).anyMatch(task -> task.getNodeId().equals(node.getId()) && mayBeLogging(task))) {
            warnings.accept("node " + Names.of(node) + " (" + node.getId() + ") is down: its logs are missing");
        }
    }

    private Stream<Task> tasks(View view) {
        return Stream.concat(
                selector.getServiceIdsList().stream().flatMap(service -> view.tasks().allOfService(service).stream()),
                selector.getTaskIdsList().stream().flatMap(task -> view.tasks().get(task).stream()));
    }

    /** A task that ended before its node went down has no further output. */
    private static boolean mayBeLogging(Task task) {
        int state = task.getStatus().getState().getNumber();
        return state >= TaskState.ASSIGNED_VALUE && state <= TaskState.RUNNING_VALUE;
    }
}
