package org.skep.agent.task;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.volume.NodeVolumes;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskController;
import org.skep.api.util.KeyedLock;
import org.skep.api.volume.VolumeDescription;
import org.skep.protocol.Mount;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.worker.ReplicaVolume;
import org.skep.protocol.worker.WorkerTask;

/**
 * Passes anonymous volumes from a task to its replacement on this node. A volume exists while the record of any task
 * refers to the volume. All methods except {@link #register} may block.
 */
final class ReplicaVolumeTracker {

    private record LocalTask(TaskRecord record, ControllerHandle controller) {}

    private final NodeVolumes volumes;
    private final DriverCallTracker calls;
    private final Map<String, LocalTask> tasksById = new ConcurrentHashMap<>();

    /** Serializes the changes of one replica's volumes. */
    private final KeyedLock locks = new KeyedLock();

    ReplicaVolumeTracker(NodeVolumes volumes, DriverCallTracker calls) {
        this.volumes = volumes;
        this.calls = calls;
    }

    void register(TaskRecord record, ControllerHandle controller) {
        tasksById.put(record.task().getId(), new LocalTask(record, controller));
    }

    /** Gives a task its predecessor's volumes, unless a task that is meant to keep running has those volumes. */
    void inherit(TaskRecord record) throws InterruptedException {
        try (KeyedLock.Handle lock = lock(record)) {
            LocalTask predecessor = tasksById.get(record.task().getPredecessorId());
            boolean hasOwnVolumes = record.content().getAnonymousVolumesCount() > 0
                    || record.content().getVolumePathsCount() > 0;
            if (predecessor == null || hasOwnVolumes) {
                return;
            }
            // The record lacks the volumes if version 0.6.0 has started the task, or if the start was interrupted.
            if (predecessor.record().content().getAnonymousVolumesCount() == 0) {
                Optional<TaskController> controller = predecessor.controller().controllerIfSupported();
                if (controller.isPresent()) {
                    storeMounted(predecessor.record(), controller.get());
                }
            }
            Map<String, ReplicaVolume> inherited = new AnonymousVolumes(record.content())
                    .inheritable(predecessor.record().content());
            boolean isFree = otherUsers(record, names(inherited)).stream().allMatch(ReplicaVolumeTracker::isEnding);
            WorkerTask previous = predecessor.record().content();
            record.update(builder -> builder.putAllAnonymousVolumes(isFree ? inherited : Map.of())
                    .clearUsedMounts()
                    .addAllUsedMounts(previous.getUsedMountsList())
                    .clearUsedVolumeTargets()
                    .addAllUsedVolumeTargets(previous.getUsedVolumeTargetsList()));
        }
    }

    /** Gives the user the anonymous volumes that the task mounts by name, for example to keep their data. */
    void markNamed(TaskRecord record) throws InterruptedException {
        Set<String> mounted = record.task().getSpec().getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.VOLUME
                        && !mount.getSource().isEmpty())
                .map(Mount::getSource)
                .collect(Collectors.toSet());
        for (LocalTask owner : mounted.isEmpty() ? List.<LocalTask>of() : tasksById.values()) {
            if (!Collections.disjoint(
                    mounted, names(new AnonymousVolumes(owner.record().content()).all()))) {
                try (KeyedLock.Handle lock = lock(owner.record())) {
                    Map<String, ReplicaVolume> all =
                            new AnonymousVolumes(owner.record().content()).all();
                    all.replaceAll((target, volume) -> volume.toBuilder()
                            .setNamed(volume.getNamed() || mounted.contains(volume.getName()))
                            .build());
                    owner.record().update(builder -> builder.putAllAnonymousVolumes(all));
                }
            }
        }
    }

    /** Records the volumes of a task that the runtime has prepared or adopted. */
    void recordMounted(TaskRecord record, TaskController controller) throws InterruptedException {
        try (KeyedLock.Handle lock = lock(record)) {
            storeMounted(record, controller);
            record.update(new AnonymousVolumes(record.content())::recordUse);
        }
    }

    /**
     * The leader does not wait for a task on a node that is down, so the task may still run when the node returns.
     *
     * @throws SkepException {@link RuntimeDriver#UNAVAILABLE} if another task still uses a volume of this task
     */
    void requireExclusive(TaskRecord record) {
        for (Task other : otherUsers(record, names(record.content().getAnonymousVolumesMap()))) {
            if (!TaskStateMachine.isTerminal(other.getStatus().getState())) {
                throw SkepException.state(
                        RuntimeDriver.UNAVAILABLE,
                        "waiting for task " + other.getId() + " to stop, because it has this task's anonymous volumes",
                        "");
            }
        }
    }

    /** Leaves the recorded volumes to {@link #release}, because a later task may keep a volume without mounting it. */
    void removeContainer(TaskRecord record, TaskController controller) {
        controller.remove(names(record.content().getAnonymousVolumesMap()));
    }

    /** Deletes the volumes of a removed task that no other task refers to. */
    void release(TaskRecord record) throws InterruptedException {
        try (KeyedLock.Handle lock = lock(record)) {
            tasksById.remove(record.task().getId());
            store(record, Map.of());
        }
    }

    private void storeMounted(TaskRecord record, TaskController controller) throws InterruptedException {
        AnonymousVolumes current = new AnonymousVolumes(record.content());
        store(
                record,
                current.mounted(controller.anonymousMounts(current.declared().keySet())));
        Set<String> nested = controller.nestedVolumes();
        record.update(builder -> {
            builder.getTaskBuilder().getStatusBuilder().clearNestedVolumes().addAllNestedVolumes(nested);
            return builder;
        });
    }

    private void store(TaskRecord record, Map<String, ReplicaVolume> next) throws InterruptedException {
        for (ReplicaVolume volume : new AnonymousVolumes(record.content()).all().values()) {
            if (!volume.getNamed()
                    && !names(next).contains(volume.getName())
                    && otherUsers(record, Set.of(volume.getName())).isEmpty()) {
                delete(record.task(), volume);
            }
        }
        record.update(builder -> builder.clearAnonymousVolumes().putAllAnonymousVolumes(next));
    }

    private List<Task> otherUsers(TaskRecord record, Set<String> names) {
        if (names.isEmpty()) {
            return List.of();
        }
        return tasksById.values().stream()
                .map(other -> other.record().content())
                .filter(other ->
                        other.getTask().getServiceId().equals(record.task().getServiceId())
                                && !other.getTask().getId().equals(record.task().getId())
                                && names(new AnonymousVolumes(other).all()).stream()
                                        .anyMatch(names::contains))
                .map(WorkerTask::getTask)
                .toList();
    }

    private static boolean isEnding(Task task) {
        return TaskStateMachine.isTerminal(task.getStatus().getState())
                || task.getDesiredState().getNumber() >= TaskState.SHUTDOWN_VALUE;
    }

    private static Set<String> names(Map<String, ReplicaVolume> volumes) {
        return volumes.values().stream().map(ReplicaVolume::getName).collect(Collectors.toSet());
    }

    private KeyedLock.Handle lock(TaskRecord record) throws InterruptedException {
        return locks.lock(record.task().getServiceId() + "." + record.task().getSlot());
    }

    private void delete(Task task, ReplicaVolume volume) throws InterruptedException {
        String driver = volume.getDriver().getName();
        VolumeDescription description =
                new VolumeDescription(volume.getName(), volume.getDriver().getOptionsMap());
        try (DriverCallTracker.Scope call = calls.begin(
                task,
                "volume driver " + driver + " to remove volume " + volume.getName(),
                () -> volumes.drivers().volumeDriver(driver))) {
            // The engine has created the volumes of an image, so those volumes lack Skep's label.
            TaskAttachments.release(() -> volumes.delete(driver, description, /* external= */ true));
        }
    }
}
