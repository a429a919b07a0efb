package org.skep.control.server.volume;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.skep.control.server.node.NodeOperations;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.rules.placement.Replacement;
import org.skep.rules.placement.ReplacementCheck;
import org.skep.rules.placement.Verdict;
import org.skep.rules.placement.VolumeReplacement;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Store;
import org.skep.store.View;

/** Applies the {@link ReplacementCheck} to the tasks that stop for an operation on a volume, and start again on a node. */
public final class VolumeRestart {

    private VolumeRestart() {}

    /** Waits for mounts, images and dependencies. Call this before the tasks stop. */
    public static void prepare(Store store, Volume volume, Node node, VolumeNodes nodes) throws InterruptedException {
        prepare(store, view -> workingTasks(view, volume), node, nodes);
    }

    /** Like {@link #prepare(Store, Volume, Node, VolumeNodes)}, for any tasks. */
    public static void prepare(Store store, Function<View, List<Task>> tasks, Node node, VolumeNodes nodes)
            throws InterruptedException {
        Supplier<Replacement> replacement = () -> {
            View view = store.view();
            return new VolumeReplacement(view, tasks.apply(view), NodeOperations.findByNameOrId(view, node.getId()));
        };
        try (ReplacementCheck check = new ReplacementCheck(nodes.broker())) {
            requireNotBlocked(nodes.await(
                    node,
                    timeout -> Optional.of(check.await(replacement, timeout))
                            .filter(verdict -> verdict.state() != Verdict.State.WAITING),
                    () -> 0));
        }
    }

    public static List<Task> workingTasks(View view, Volume volume) {
        return new VolumeUse(view)
                .tasks(volume).stream()
                        .filter(task -> VolumeReplacement.isWorking(view, task))
                        .toList();
    }

    static void requireNotBlocked(Verdict verdict) {
        if (verdict.isBlocked()) {
            throw VolumeMoveValidator.refused(verdict.describe(), "remove the cause, or scale the service to 0 first");
        }
    }
}
