package org.skep.scheduler.volume;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.protocol.HostPaths;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.TableIndex;
import org.skep.store.View;

/**
 * Finds the tasks of removed services and slots that still write to the mounts of a pending task. Within a slot, the
 * orchestrator waits for the previous task. An instance serves the tasks of one group.
 */
public final class PreviousWriters {
    private static final TableIndex<Task> WRITERS =
            TableIndex.of(task -> task.getSpec().getContainer().getMountsList().stream()
                    .filter(mount -> !mount.getReadonly() && VolumeUse.isLive(task))
                    .map(mount -> HostPaths.normalize(mount.getSource())));

    private final View view;
    private final Map<String, List<Task>> removedBySource = new HashMap<>();

    public PreviousWriters(View view) {
        this.view = view;
    }

    /** Returns a task that must stop first. */
    public Optional<Task> find(Task task) {

        boolean startsFirst = view.services()
                .get(task.getServiceId())
                .map(Service::getSpec)
                .filter(spec -> ServiceDefaults.startsFirst(spec.getUpdate(), spec))
                .isPresent();
        return task.getSpec().getContainer().getMountsList().stream()
                .filter(mount -> !startsFirst && new Sources(view).writesData(task, mount))
                .flatMap(mount ->
                        removedBySource
                                .computeIfAbsent(HostPaths.normalize(mount.getSource()), this::removedWriters)
                                .stream()
                                .filter(old -> !old.getServiceId().equals(task.getServiceId())
                                        || old.getDesiredState() == TaskState.REMOVE
                                                && old.getSlot() == task.getSlot()
                                                && (task.getNodeId().isEmpty()
                                                        || task.getNodeId().equals(old.getNodeId()))))
                .findFirst();
    }

    private List<Task> removedWriters(String source) {
        return view.tasks()
                .by(WRITERS)
                .get(source)
                .filter(task -> task.getDesiredState() == TaskState.REMOVE
                        || task.getResting()
                        || view.services().get(task.getServiceId()).isEmpty())
                .filter(task -> view.nodes()
                        .get(task.getNodeId())
                        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                        .isPresent())
                .toList();
    }
}
