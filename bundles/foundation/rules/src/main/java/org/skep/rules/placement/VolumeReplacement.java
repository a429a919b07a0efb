package org.skep.rules.placement;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.skep.protocol.Node;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.placement.Verdict.Cause;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Tasks that stop for an operation on a volume, and start again on the node that has the data afterwards. */
public final class VolumeReplacement extends Replacement {
    private final Node node;

    public VolumeReplacement(View view, List<Task> tasks, Node node) {
        super(view, restarting(view, tasks), Optional.empty());
        this.node = node;
    }

    public static boolean isWorking(View view, Task task) {
        return VolumeUse.isActive(task)
                && task.getStatus().getState() == TaskState.RUNNING
                && !new VolumeUse(view).mustStop(task);
    }

    @Override
    List<Node> destinations(Group group, ReplacementNodes nodes) {
        return List.of(node);
    }

    @Override
    List<Node> destinationsOf(Task task, ServiceSpec spec, List<Node> all, ReplacementNodes nodes) {
        return all;
    }

    @Override
    Verdict checkDependencies(Group group, Instant now) {
        return group.tasks().stream()
                .filter(task -> isWorking(view, task))
                .map(task -> task.getNodeId().equals(node.getId()) ? "" : task.getNodeId())
                .findFirst()
                .map(source -> checkStartConditions(group.service(), source, now))
                .orElse(Verdict.ready(List.of()));
    }

    /** The task of a global service starts again on its own node. */
    @Override
    Verdict checkNodes(ReplacementNodes nodes) {
        for (Group group : groups) {
            for (Task task : group.tasks()) {
                Optional<String> obstacle =
                        group.spec().hasGlobal() && !task.getNodeId().equals(node.getId())
                                ? Optional.empty()
                                : nodes.reserveOn(node, task, group.spec());
                if (obstacle.isPresent()) {
                    return Verdict.blocked(Cause.NODE, obstacle.get()).of(group.service());
                }
            }
        }
        return allReady();
    }
}
