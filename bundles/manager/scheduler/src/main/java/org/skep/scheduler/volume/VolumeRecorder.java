package org.skep.scheduler.volume;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.api.runtime.ContainerLabels;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Ids;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMove;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.volume.MountRecords;
import org.skep.store.volume.VolumeUse;

/**
 * Records the node of a started task as a location of the task's volumes and sources, and creates the volumes of templated mounts.
 * This runs on the scheduler's thread, so that no task is placed before the data of earlier tasks is recorded.
 */
public final class VolumeRecorder {
    private static final Pattern VALID_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,254}");

    private enum Event {
        PENDING,
        STARTED,
        /** A task that had been given up, for example with its node, reports that it started. */
        STARTED_LATE,
        /** The task was running when this manager became the leader. */
        FOUND_RUNNING
    }

    private record Entry(Task task, Mount mount, Event event) {}

    private final Store store;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Task> startedTasks = new ArrayList<>();

    public VolumeRecorder(Store store) {
        this.store = store;
    }

    /** Handles a task that exists when the scheduler starts. */
    public void found(Task task) {
        if (VolumeUse.isActive(task) && task.getStatus().getState() == TaskState.PENDING) {
            add(task, Event.PENDING);
        } else if (VolumeUse.isActive(task) && VolumeUse.isLive(task) && hasStarted(task)) {
            add(task, Event.FOUND_RUNNING);
        }
    }

    /** Handles the running tasks of a node on which a driver has begun to declare local data. */
    public void localDataDeclared(String nodeId) {
        store.view().tasks().onNode(nodeId).forEach(this::found);
    }

    /** @param before null for a new task */
    public void changed(Task before, Task after) {
        if (after.getSpec().getContainer().getMountsCount() == 0) {
            return;
        }
        if (after.getStatus().getState() == TaskState.PENDING) {
            add(after, Event.PENDING);
        } else if (hasStarted(after) && (before == null || !hasStarted(before))) {
            add(after, before == null || VolumeUse.isActive(before) ? Event.STARTED : Event.STARTED_LATE);
        }
    }

    static boolean hasStarted(Task task) {
        return switch (task.getStatus().getState()) {
            case STARTING, RUNNING, COMPLETE, FAILED -> true;
            default -> task.getStatus().hasRunningSince();
        };
    }

    private void add(Task task, Event event) {
        // A late report must not take a source from a replacement.
        if (task.getSpec().getContainer().getMountsCount() > 0
                && (event == Event.STARTED
                        || event == Event.FOUND_RUNNING
                        || event == Event.STARTED_LATE && isLastOfSlot(task))) {
            startedTasks.add(task);
        }
        VolumeUse.mounts(task.getSpec()).stream()
                .filter(mount -> event != Event.PENDING
                        || VolumeUse.isTemplate(mount) && task.getNodeId().isEmpty())
                .forEach(mount -> entries.add(new Entry(task, mount, event)));
    }

    private boolean isLastOfSlot(Task task) {
        return store.view().tasks().inSlot(task.getServiceId(), task.getSlot()).stream()
                .noneMatch(other -> VolumeUse.isActive(other) && hasStarted(other));
    }

    /** Writes what the tasks have shown since the last call. */
    public void commit() throws InterruptedException {
        if (!entries.isEmpty()) {
            List<Entry> all = List.copyOf(entries);
            entries.clear();
            Batches.update(store, all, VolumeRecorder::write);
        }
        List<Task> unrecorded = startedTasks.stream()
                .filter(task -> !new MountRecords(store.view()).isRecorded(task))
                .toList();
        startedTasks.clear();
        Batches.update(store, unrecorded, task -> 2, MountRecords::record);
    }

    private static void write(Transaction tx, Entry entry) {
        VolumeUse use = new VolumeUse(tx);
        Optional<String> name = use.name(entry.task(), entry.mount());
        Optional<Volume> existing = use.volume(entry.task(), entry.mount());
        if (existing.isPresent()) {
            Volume changed = withLocation(use, existing.get(), entry);
            if (changed != existing.get()) {
                tx.update(changed);
            }
        } else if (VolumeUse.isTemplate(entry.mount())
                && isRecorded(entry.mount().getVolumeOptions().getDriverConfig(), entry.task(), tx)
                && name.filter(VALID_NAME.asMatchPredicate()).isPresent()
                && name.flatMap(tx.volumes()::named).isEmpty()
                && !tx.capacity().isFull()) {
            tx.create(withLocation(use, newVolume(name.get(), entry), entry));
        }
    }

    /** Older managers would look for a plug-in's data among the volumes of the local driver. */
    private static boolean isRecorded(Driver driver, Task task, View view) {
        return VolumeLocations.isTracked(driver)
                || view.nodes()
                                .get(task.getNodeId())
                                .filter(node -> node.getDescription()
                                        .getLocalDataDriversList()
                                        .contains(driver.getName()))
                                .isPresent()
                        && view.cluster()
                                .filter(cluster -> cluster.getFeatureLevel() < FeatureLevel.SAFE_PLUGINS)
                                .isEmpty();
    }

    private static Volume newVolume(String name, Entry entry) {
        Map<String, String> labels =
                new HashMap<>(entry.mount().getVolumeOptions().getLabelsMap());
        labels.values().removeIf(value -> value.contains("{{"));
        // The label gives the volume to the users of the stack. In a Compose project, "compose down" would delete the
        // volume.
        String stack = entry.task().getServiceAnnotations().getLabelsOrDefault(Names.STACK_LABEL, "");
        if (!stack.isEmpty() && !entry.task().getSpec().getContainer().containsLabels(ContainerLabels.PROJECT)) {
            labels.putIfAbsent(Names.STACK_LABEL, stack);
        }
        Driver driver = entry.mount().getVolumeOptions().getDriverConfig();
        boolean tracked = VolumeLocations.isTracked(driver);
        return Volume.newBuilder()
                .setId(Ids.random())
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName(name).putAllLabels(labels))
                        .setDriver(
                                tracked
                                        ? Driver.newBuilder()
                                                .setName(VolumeLocations.LOCAL_DRIVER)
                                                .build()
                                        : driver)
                        // Only earlier versions started tasks without creating their volumes.
                        .setRelocate(
                                entry.event() == Event.FOUND_RUNNING || !tracked
                                        ? RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED
                                        : RelocatePolicy.COPY))
                .setSearched(entry.event() != Event.PENDING)
                .build();
    }

    private static Volume withLocation(VolumeUse use, Volume volume, Entry entry) {
        Task task = entry.task();
        Optional<Node> node = use.view().nodes().get(task.getNodeId());
        if (entry.event() == Event.PENDING
                || node.isEmpty()
                || !isRecorded(volume.getSpec().getDriver(), task, use.view())
                || VolumeLocations.hasEngineDriver(volume)
                || entry.mount().getReadonly() && use.isWrittenByOtherService(volume, task)
                || hasMovedAwayFrom(task, volume, use.view())) {
            return volume;
        }
        boolean singleSlot = use.isSingleSlot(task, entry.mount());
        if (VolumeLocations.isCurrentOn(volume, task.getNodeId())) {
            VolumeLocation location =
                    VolumeLocations.find(volume, task.getNodeId()).orElseThrow();
            return singleSlot && location.getPerNode()
                    ? VolumeLocations.with(
                            volume, location.toBuilder().clearPerNode().build())
                    : volume;
        }
        // Earlier versions may have left a running task on each of several nodes.
        if (entry.event() == Event.FOUND_RUNNING || !singleSlot || use.isWrittenByOtherService(volume, task)) {
            Volume changed = VolumeLocations.with(volume, node.get(), VolumeLocation.State.CURRENT);
            return VolumeLocations.with(
                    changed,
                    VolumeLocations.find(changed, task.getNodeId()).orElseThrow().toBuilder()
                            .setPerNode(!singleSlot)
                            .build());
        }
        return entry.event() == Event.STARTED_LATE && volume.getLocationsCount() > 0
                ? VolumeLocations.with(volume, node.get(), VolumeLocation.State.OUTDATED)
                : VolumeLocations.with(
                        VolumeLocations.withoutCurrent(volume), node.get(), VolumeLocation.State.CURRENT);
    }

    /** Returns whether a move has ended the task and completed since the task's start was reported. */
    private static boolean hasMovedAwayFrom(Task task, Volume volume, View view) {
        VolumeMove move = volume.getMove();
        return move.getFromNodeId().equals(task.getNodeId())
                && (move.getPhase() == VolumeMove.Phase.REMOVING_SOURCE
                        || move.getPhase() == VolumeMove.Phase.COMPLETED)
                && view.tasks().get(task.getId()).filter(VolumeUse::isLive).isEmpty();
    }
}
