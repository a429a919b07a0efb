package org.skep.rules.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.rules.NodeRules;
import org.skep.rules.volume.DrainRules;
import org.skep.store.View;

/** Tasks that leave their node for a drain or a reboot. The node must become empty, so a task stops if it fits nowhere. */
public final class DrainReplacement extends Replacement {

    /** For a reboot that has not begun: whether the reboot moves volumes. */
    private final Optional<Boolean> rebootMovesVolumes;

    private DrainReplacement(View view, List<Task> tasks, Optional<Duration> maxWait, Optional<Boolean> movesVolumes) {
        super(view, restarting(view, tasks), maxWait);
        rebootMovesVolumes = movesVolumes;
    }

    public static Replacement forDrain(View view, List<Task> tasks, Optional<Duration> maxWait) {
        return new DrainReplacement(view, tasks, maxWait, Optional.empty());
    }

    /** Prepares only the tasks that return to their node. The reboot's drain checks the other tasks. */
    public static Replacement forReboot(View view, List<Task> tasks, boolean moveVolumes) {
        return new DrainReplacement(view, tasks, Optional.empty(), Optional.of(moveVolumes));
    }

    @Override
    List<Node> destinations(Group group, ReplacementNodes nodes) {
        List<Node> destinations = nodes.destinations(group.tasks(), group.spec());
        if (rebootMovesVolumes.isEmpty()) {
            return destinations;
        }
        DrainRules rules = new DrainRules(view);
        Node node = view.nodes().get(group.tasks().get(0).getNodeId()).orElseThrow();
        boolean returns = group.tasks().stream().anyMatch(rules::hasData)
                || destinations.stream().allMatch(node::equals);
        boolean leaves = rebootMovesVolumes.get()
                && group.tasks().stream().allMatch(task -> rules.movesData(task, node.getId()));
        // A broken runtime may need the reboot.
        return returns && !leaves && NodeRules.isHealthy(node) ? List.of(node) : List.of();
    }

    /** During a reboot, such a task waits until its node returns. */
    @Override
    boolean requiresSources(Task task) {
        return rebootMovesVolumes.isEmpty()
                && !view.nodes().get(task.getNodeId()).orElseThrow().getSpec().getKeepVolumes();
    }

    @Override
    Verdict checkDependencies(Group group, Instant now) {
        return checkStartConditions(group.service(), group.tasks().get(0).getNodeId(), now);
    }

    @Override
    Verdict checkNodes(ReplacementNodes nodes) {
        return allReady();
    }
}
