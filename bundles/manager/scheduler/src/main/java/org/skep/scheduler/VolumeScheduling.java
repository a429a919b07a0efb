package org.skep.scheduler;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Volume;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.rules.placement.PendingReason;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.TaskRequirements;
import org.skep.rules.volume.OldCopies;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.index.RecentFailures;
import org.skep.scheduler.volume.DataPlacement;
import org.skep.scheduler.volume.DrainMoves;
import org.skep.scheduler.volume.MountSearches;
import org.skep.scheduler.volume.PreviousWriters;
import org.skep.scheduler.volume.VolumeRecorder;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop.Timer;
import org.skep.store.loop.Timers;

/** The scheduler's work for tasks with volumes or bind mounts. */
final class VolumeScheduling {
    private final Store store;
    private final VolumeRecorder recorder;
    private final MountSearches searches;

    /** Pending tasks that wait for their data. Each has its own reason, so they are not in a {@link PendingGroup}. */
    private final Set<String> waitingTaskIds = new LinkedHashSet<>();

    /** Null until a pass places a task with data. */
    private DataPlacement placement;

    private boolean retryWaiting;
    private boolean planDrains = true;
    private boolean drainRetryScheduled;
    private Timer searchTimer = () -> {};
    private Instant nextPollAt = Instant.MAX;

    VolumeScheduling(Store store, NodeRequestBroker broker) {
        this.store = store;
        this.recorder = new VolumeRecorder(store);
        this.searches = new MountSearches(broker);
    }

    void close() {
        searches.clear();
    }

    static boolean hasData(Task task, View view) {
        return !VolumeUse.mounts(task.getSpec()).isEmpty()
                || !new Sources(view).of(task).isEmpty()
                || view.tasks()
                        .get(task.getPredecessorId())
                        .filter(Sources::hasAnonymousData)
                        .isPresent()
                || new OldCopies(view).findNodeOfReplica(task).isPresent();
    }

    VolumeRecorder recorder() {
        return recorder;
    }

    /** Notes a change that may let a waiting task start. */
    void retryWaiting() {
        retryWaiting = true;
    }

    void nodeChanged() {
        searches.clear();
        retryWaiting = true;
        planDrains = true;
    }

    /** @param after null if the volume was removed */
    void volumeChanged(Volume after) {
        retryWaiting = true;
        searches.forgetResults();
        planDrains |= after != null && after.getLocationsCount() > 0;
    }

    /**
     * Brings the volumes up to date before a scheduling pass.
     *
     * @param requeue receives the waiting tasks that the pass must consider again
     */
    void beforePass(Instant now, Consumer<Task> requeue) throws InterruptedException {
        searches.beginPass(now);
        placement = null;
        recorder.commit();
        if (retryWaiting) {
            retryWaiting = false;
            waitingTaskIds.forEach(id -> store.view().tasks().get(id).ifPresent(requeue));
            waitingTaskIds.clear();
        }
    }

    /** @param schedule runs a scheduling pass */
    void afterPass(NodeIndex index, Timers timers, Timers.Step schedule) throws InterruptedException {
        placement = null;
        if (planDrains) {
            planDrains(index, timers, schedule);
        }
        searches.nextPoll()
                .filter(delay -> timers.now().plus(delay).isBefore(nextPollAt))
                .ifPresent(delay -> {
                    searchTimer.cancel();
                    nextPollAt = timers.now().plus(delay);
                    searchTimer = timers.after(delay, () -> {
                        nextPollAt = Instant.MAX;
                        retryWaiting = true;
                        planDrains = true;
                        schedule.run();
                    });
                });
    }

    private void planDrains(NodeIndex index, Timers timers, Timers.Step schedule) throws InterruptedException {
        planDrains = false;
        if (new DrainMoves(store, index, searches, timers.now()).plan() && !drainRetryScheduled) {
            drainRetryScheduled = true;
            timers.after(DrainMoves.RETRY_DELAY, () -> {
                drainRetryScheduled = false;
                planDrains = true;
                schedule.run();
            });
        }
    }

    /**
     * Assigns the group's tasks to the nodes with their data, or makes the tasks wait.
     *
     * @return the tasks that are dealt with; the others may run on any node
     */
    List<Task> place(
            PendingGroup group,
            TaskRequirements requirements,
            NodeIndex index,
            RecentFailures failures,
            TaskPlacer placer,
            SchedulingDecisions decisions) {
        // Unlike the view of the pass, this view includes what the recorder has just written.
        View view = store.view();
        PreviousWriters writers = new PreviousWriters(view);
        List<Task> handled = new ArrayList<>();
        for (Task task : group.all()) {
            if (!hasData(task, view)) {
                continue;
            }
            if (placement == null) {
                placement = new DataPlacement(view, index, failures, searches, decisions::edit);
            }
            Optional<Task> writer = writers.find(task);
            if (writer.isPresent()) {
                handled.add(task);
                waitingTaskIds.add(task.getId());
                decisions.recordReason(
                        task,
                        PendingReason.of("task " + TaskNames.of(writer.get()) + " still writes to the task's data"),
                        writer);
                continue;
            }
            DataPlacement.Decision decision = placement.decide(task, requirements);
            boolean isUnsuitable = group.groupKey().isPinned()
                    && !(decision instanceof DataPlacement.Held)
                    && placer.selector(group.groupKey(), requirements, task, view)
                                    .next()
                            == null;
            if (decision instanceof DataPlacement.Anywhere || isUnsuitable) {
                continue;
            }
            handled.add(task);
            if (decision instanceof DataPlacement.Among permitted) {
                PlacementNode node = placer.choose(permitted.nodes(), requirements, task, view);
                index.put(decisions.assign(task, node, assigned -> placement.assign(assigned, permitted.check())));
                continue;
            }
            waitingTaskIds.add(task.getId());
            if (decision instanceof DataPlacement.Held held) {
                decisions.recordDependencyWait(task, held.reason());
            } else if (decision instanceof DataPlacement.Blocked blocked) {
                planDrains = true;
                decisions.recordReason(
                        task,
                        PendingReason.of(blocked.reason()),
                        new ReplacedTasks(view, index)
                                .findBlocking(task, requirements)
                                .filter(other -> other.getNodeId().equals(blocked.nodeId())));
            }
        }
        return handled;
    }
}
