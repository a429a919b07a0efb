package org.skep.agent.task;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.support.InterruptibleWork;
import org.skep.agent.volume.KeptVolumeStore;
import org.skep.agent.volume.NodeVolumes;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskController;
import org.skep.api.util.KeyedLock;
import org.skep.api.volume.VolumeDescription;
import org.skep.protocol.Mount;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.volume.KeptVolume;
import org.skep.protocol.worker.KeptVolumeFile.Entry;
import org.skep.protocol.worker.ReplicaVolume;
import org.skep.protocol.worker.WorkerTask;

/**
 * Passes anonymous volumes from a task to the replica's next task on this node. When no task refers to a volume any more,
 * the volume is deleted if it is empty, and otherwise stays as an old copy. All methods but {@link #onEnded} may block.
 */
final class ReplicaVolumeTracker {

    private record LocalTask(TaskRecord record, ControllerHandle controller) {}

    private final NodeVolumes volumes;
    private final DriverCallTracker calls;
    private final KeptVolumeStore kept;
    private final Map<String, LocalTask> tasksById = new ConcurrentHashMap<>();

    /** Serializes the changes of one replica's volumes. */
    private final KeyedLock locks = new KeyedLock();

    ReplicaVolumeTracker(NodeVolumes volumes, DriverCallTracker calls, KeptVolumeStore kept) {
        this.kept = kept;
        this.volumes = volumes;
        this.calls = calls;
    }

    void register(TaskRecord record, ControllerHandle controller) {
        tasksById.put(record.task().getId(), new LocalTask(record, controller));
        // Version 0.7.0 has no list.
        AnonymousVolumes own = new AnonymousVolumes(record.content());
        record.content().getAnonymousVolumesMap().forEach((target, volume) -> {
            if (kept.find(volume.getName()).isEmpty()) {
                kept.put(own.toEntry(target, volume));
            }
        });
    }

    /** Gives a task its replica's volumes, unless a task that is meant to keep running has those volumes. */
    void inherit(TaskRecord record) throws InterruptedException {
        try (KeyedLock.Handle lock = lock(record)) {
            LocalTask predecessor = tasksById.get(record.task().getPredecessorId());
            boolean hasOwnVolumes = record.content().getAnonymousVolumesCount() > 0
                    || record.content().getVolumePathsCount() > 0;
            if (hasOwnVolumes) {
                return;
            }
            if (predecessor == null) {
                take(record, new AnonymousVolumes(record.content()).returning(kept.all()));
                return;
            }
            // The record lacks the volumes if version 0.6.0 has started the task, or if the start was interrupted.
            if (predecessor.record().content().getAnonymousVolumesCount() == 0) {
                Optional<TaskController> controller = predecessor.controller().controllerIfSupported();
                if (controller.isPresent()) {
                    storeMounted(predecessor.record(), controller.get());
                }
            }
            WorkerTask previous = predecessor.record().content();
            AnonymousVolumes own = new AnonymousVolumes(record.content());
            Map<String, ReplicaVolume> inherited = own.returning(kept.all());
            inherited.putAll(own.inheritable(previous));
            take(record, inherited);
            record.update(builder -> builder.clearUsedMounts()
                    .addAllUsedMounts(previous.getUsedMountsList())
                    .clearUsedVolumeTargets()
                    .addAllUsedVolumeTargets(previous.getUsedVolumeTargetsList()));
        }
    }

    private void take(TaskRecord record, Map<String, ReplicaVolume> inherited) {
        if (otherUsers(record, names(inherited)).stream().allMatch(ReplicaVolumeTracker::isEnding)) {
            record.update(builder -> builder.putAllAnonymousVolumes(inherited));
        }
    }

    /**
     * Call this when a task has ended. If the task was to replace a task that keeps running, as an aborted canary was,
     * the other task's volumes remain the replica's volumes.
     */
    void onEnded(TaskRecord record) {
        record.content().getAnonymousVolumesMap().forEach((target, volume) -> {
            boolean isDiscarded = kept.all().stream()
                    .map(Entry::getVolume)
                    .takeWhile(earlier -> !earlier.getName().equals(volume.getName()))
                    .filter(earlier ->
                            earlier.getServiceId().equals(record.task().getServiceId())
                                    && earlier.getSlot() == record.task().getSlot()
                                    && earlier.getTarget().equals(target))
                    .flatMap(this::findHolders)
                    .anyMatch(holder -> !isEnding(holder.task()));
            if (isDiscarded && !volume.getRenewed()) {
                ReplicaVolume renewed = volume.toBuilder().setRenewed(true).build();
                record.update(builder -> builder.putAnonymousVolumes(target, renewed));
                kept.put(new AnonymousVolumes(record.content()).toEntry(target, renewed));
            }
        });
    }

    /** Gives the user the anonymous volumes that the task mounts by name, for example to keep their data. */
    void markNamed(TaskRecord record) throws InterruptedException {
        Set<String> mounted = record.task().getSpec().getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.VOLUME
                        && !mount.getSource().isEmpty())
                .map(Mount::getSource)
                .collect(Collectors.toSet());
        mounted.stream()
                .flatMap(name -> kept.find(name).stream())
                .map(Entry::toBuilder)
                .forEach(entry -> {
                    entry.getVolumeBuilder().setNamed(true).clearExpiresAt();
                    entry.getReplicaBuilder().setNamed(true);
                    kept.put(entry.build());
                });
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
    void removeContainer(TaskRecord record, TaskController controller) throws InterruptedException {
        if (record.content().getAnonymousVolumesCount() == 0 && !record.status().getReportsAnonymousVolumes()) {
            try (KeyedLock.Handle lock = lock(record)) {
                TaskAttachments.release(() -> storeMounted(record, controller));
            }
        }
        controller.remove(names(record.content().getAnonymousVolumesMap()));
    }

    /** Gives up the volumes of a removed task. */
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
        Set<String> replacing = controller.imageVolumeMounts();
        record.update(builder -> {
            builder.getTaskBuilder()
                    .getStatusBuilder()
                    .clearNestedVolumes()
                    .addAllNestedVolumes(nested)
                    .clearImageVolumeMounts()
                    .addAllImageVolumeMounts(replacing);
            return builder;
        });
    }

    private void store(TaskRecord record, Map<String, ReplicaVolume> next) throws InterruptedException {
        AnonymousVolumes own = new AnonymousVolumes(record.content());
        for (ReplicaVolume volume : own.all().values()) {
            if (!volume.getNamed()
                    && !names(next).contains(volume.getName())
                    && otherUsers(record, Set.of(volume.getName())).isEmpty()) {
                deleteIfEmpty(record.task(), volume);
            }
        }
        next.forEach((target, volume) -> {
            // A restart on this node must not change the node's description.
            Entry.Builder entry = own.toEntry(target, volume).toBuilder();
            kept.find(volume.getName())
                    .filter(_ -> tasksById.containsKey(record.task().getPredecessorId()))
                    .ifPresent(known -> entry.getVolumeBuilder()
                            .setTaskIndex(known.getVolume().getTaskIndex()));
            kept.put(entry.build());
        });
        record.update(builder -> builder.clearAnonymousVolumes().putAllAnonymousVolumes(next));
    }

    /**
     * Runs an action that takes a listed volume away from its replica, unless a task of the replica uses the volume.
     *
     * @param action returns the IDs of other tasks that use the volume
     * @return the IDs of the tasks that have prevented the action
     */
    Set<String> giveUp(KeptVolume volume, InterruptibleWork.Work<Set<String>> action) throws InterruptedException {
        try (KeyedLock.Handle lock = lock(volume.getServiceId(), volume.getSlot())) {
            List<TaskRecord> holders = findHolders(volume).toList();
            Set<String> users = holders.stream()
                    .filter(holder -> uses(holder, volume))
                    .map(holder -> holder.task().getId())
                    .collect(Collectors.toSet());
            users = users.isEmpty() ? action.run() : users;
            if (users.isEmpty()) {
                holders.forEach(holder -> holder.update(builder -> builder.removeAnonymousVolumes(volume.getTarget())));
                kept.remove(volume.getName());
            }
            return users;
        }
    }

    /** Returns whether a task that has not ended mounts the volume. */
    boolean isInUse(KeptVolume volume) {
        return findHolders(volume).anyMatch(holder -> uses(holder, volume));
    }

    private Stream<TaskRecord> findHolders(KeptVolume volume) {
        return tasksById.values().stream()
                .map(LocalTask::record)
                .filter(record -> replicaVolume(record, volume).getName().equals(volume.getName()));
    }

    private static boolean uses(TaskRecord holder, KeptVolume volume) {
        // A task that has not been prepared may be about to mount an unused volume again.
        return !TaskStateMachine.isTerminal(holder.status().getState())
                && (!replicaVolume(holder, volume).getUnused()
                        || holder.status().getState() != TaskState.RUNNING);
    }

    private static ReplicaVolume replicaVolume(TaskRecord record, KeptVolume volume) {
        return record.content().getAnonymousVolumesOrDefault(volume.getTarget(), ReplicaVolume.getDefaultInstance());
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
        return lock(record.task().getServiceId(), record.task().getSlot());
    }

    private KeyedLock.Handle lock(String serviceId, long slot) throws InterruptedException {
        return locks.lock(serviceId + "." + slot);
    }

    private void deleteIfEmpty(Task task, ReplicaVolume volume) throws InterruptedException {
        String driver = volume.getDriver().getName();
        VolumeDescription description =
                new VolumeDescription(volume.getName(), volume.getDriver().getOptionsMap());
        try (DriverCallTracker.Scope call = calls.begin(
                task,
                "volume driver " + driver + " to remove volume " + volume.getName(),
                () -> volumes.drivers().volumeDriver(driver))) {
            TaskAttachments.release(() -> {
                if (!volumes.mayHaveFiles(driver, description)) {
                    // The engine has created the volumes of an image, so those volumes lack Skep's label.
                    volumes.delete(driver, description, /* external= */ true);
                    kept.remove(volume.getName());
                }
            });
        }
    }
}
