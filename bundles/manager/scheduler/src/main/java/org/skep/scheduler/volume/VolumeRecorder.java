package org.skep.scheduler.volume;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.skep.api.runtime.ContainerLabels;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.Ids;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.rules.Dependents;
import org.skep.rules.volume.SourceRecords;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.loop.Batches;

/**
 * Updates the records of sources when tasks start or are rejected, and creates the volumes of templated mounts. This
 * runs on the scheduler's thread, so that no task is placed before the data of earlier tasks is recorded.
 */
public final class VolumeRecorder {
    private static final Pattern VALID_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,254}");

    private enum Event {
        PENDING,
        STARTED,
        /** The task was running when this manager became the leader. */
        FOUND_RUNNING,
        ENDED_WITHOUT_START
    }

    private record Entry(Task task, Event event) {}

    private final Store store;
    private final List<Entry> entries = new ArrayList<>();

    public VolumeRecorder(Store store) {
        this.store = store;
    }

    /** Handles a task that exists when the scheduler starts. */
    public void found(Task task) {
        if (VolumeUse.isActive(task) && task.getStatus().getState() == TaskState.PENDING) {
            add(task, Event.PENDING);
        } else if (VolumeUse.isActive(task) && VolumeUse.isLive(task) && VolumeUse.hasStarted(task)) {
            add(task, Event.FOUND_RUNNING);
        }
    }

    /** Handles the running tasks of a node on which a driver has begun to have local data. */
    public void localDataDeclared(String nodeId) {
        store.view().tasks().onNode(nodeId).forEach(this::found);
    }

    /** @param before null for a new task */
    public void changed(Task before, Task after) {
        TaskStatus earlier = before == null ? TaskStatus.getDefaultInstance() : before.getStatus();
        TaskStatus status = after.getStatus();
        if (status.getState() == TaskState.PENDING) {
            add(after, Event.PENDING);
        } else if (VolumeUse.hasStarted(after)) {
            if (before == null
                    || !VolumeUse.hasStarted(before)
                    || !earlier.getNestedVolumesList().equals(status.getNestedVolumesList())
                    || !earlier.getDirectoriesMap().equals(status.getDirectoriesMap())
                    || status.getState() != earlier.getState()
                            && (status.getState() == TaskState.RUNNING || status.getState() == TaskState.COMPLETE)) {
                add(after, Event.STARTED);
            }
        } else if (before != null
                && Dependents.mayRun(before)
                && !Dependents.mayRun(after)
                && status.getState() != TaskState.ORPHANED) {
            // Nothing is known about an orphaned task, which may have started.
            add(after, Event.ENDED_WITHOUT_START);
        }
    }

    private void add(Task task, Event event) {
        if (task.getSpec().getContainer().getMountsList().stream()
                .anyMatch(mount -> event != Event.PENDING
                        || VolumeUse.isTemplate(mount) && task.getNodeId().isEmpty())) {
            entries.add(new Entry(task, event));
        }
    }

    /** Writes what the tasks have shown since the last call. */
    public void commit() throws InterruptedException {
        List<Entry> all = List.copyOf(entries);
        entries.clear();
        Batches.update(
                store, all, entry -> entry.task().getSpec().getContainer().getMountsCount(), VolumeRecorder::write);
    }

    private static void write(Transaction tx, Entry entry) {
        SourceRecords records = new SourceRecords(tx);
        if (entry.event() == Event.ENDED_WITHOUT_START) {
            records.release(entry.task());
            return;
        }
        VolumeUse.mounts(entry.task().getSpec()).forEach(mount -> createVolume(tx, entry, mount));
        if (entry.event() == Event.STARTED) {
            records.start(entry.task());
        } else if (entry.event() == Event.FOUND_RUNNING) {
            records.adopt(entry.task());
        }
    }

    private static void createVolume(Transaction tx, Entry entry, Mount mount) {
        new VolumeUse(tx)
                .name(entry.task(), mount)
                .filter(name -> VolumeUse.isTemplate(mount)
                        && VALID_NAME.matcher(name).matches()
                        && tx.volumes().named(name).isEmpty()
                        && new Sources(tx).classify(entry.task(), mount).isLocal()
                        && !tx.capacity().isFull())
                .ifPresent(name -> tx.create(newVolume(name, entry, mount)));
    }

    private static Volume newVolume(String name, Entry entry, Mount mount) {
        Map<String, String> labels = new HashMap<>(mount.getVolumeOptions().getLabelsMap());
        labels.values().removeIf(value -> value.contains("{{"));
        // The label gives the volume to the users of the stack. In a Compose project, "compose down" would delete the
        // volume.
        String stack = entry.task().getServiceAnnotations().getLabelsOrDefault(Names.STACK_LABEL, "");
        if (!stack.isEmpty() && !entry.task().getSpec().getContainer().containsLabels(ContainerLabels.PROJECT)) {
            labels.putIfAbsent(Names.STACK_LABEL, stack);
        }
        Driver driver = mount.getVolumeOptions().getDriverConfig();
        VolumeSpec.Builder spec = VolumeSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name).putAllLabels(labels));
        if (VolumeLocations.isTracked(driver)) {
            spec.setRelocate(RelocatePolicy.COPY).getDriverBuilder().setName(VolumeLocations.LOCAL_DRIVER);
        } else {
            spec.setDriver(driver);
        }
        return Volume.newBuilder()
                .setId(Ids.random())
                .setSpec(spec)
                .setSearched(entry.event() != Event.PENDING)
                .build();
    }
}
