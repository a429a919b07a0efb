package org.skep.volumes.move;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeMove;
import org.skep.rules.SlotHealth;
import org.skep.rules.SlotHealthRules;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Store;
import org.skep.store.View;

/** Watches the tasks that a move has stopped, while they start on the destination. */
final class MovedTasks {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** A service need not have a time limit for its start. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** The destination may be connecting to a new leader, or restarting. */
    private static final Duration RECONNECT_TIMEOUT = Duration.ofMinutes(1);

    private final Store store;
    private final Timestamp switchedAt;
    private final InstantSource clock;
    private final List<Volume> volumes;
    private final VolumeMove move;
    private final Set<String> earlierTaskIds;
    private boolean hasRun;

    /** @param earlierTaskIds the tasks from before the switch; empty if a previous leader has made the switch */
    MovedTasks(Store store, InstantSource clock, List<Volume> volumes, Set<String> earlierTaskIds) {
        this.earlierTaskIds = earlierTaskIds;
        this.store = store;
        this.clock = clock;
        this.switchedAt = Times.timestamp(clock.instant());
        this.volumes = volumes;
        this.move = volumes.get(0).getMove();
    }

    /** Returns why a task does not run; empty when all tasks run. */
    Optional<String> awaitFailure(VolumeLease lease) throws InterruptedException {
        for (long start = System.nanoTime(); ; Thread.sleep(POLL_INTERVAL.toMillis())) {
            lease.keepAlive();
            View view = store.view();
            observe(view);
            List<SlotHealth> unhealthy = unhealthySlots(view);
            Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
            boolean connecting = elapsed.compareTo(RECONNECT_TIMEOUT) < 0 && !isReady(view, move.getToNodeId());
            boolean expired = elapsed.compareTo(TIMEOUT) >= 0;
            Optional<String> failure = unhealthy.stream()
                    .filter(slot -> expired || !connecting && slot.state() != SlotHealth.State.STARTING)
                    .map(SlotHealth::reason)
                    .findFirst();
            if (unhealthy.isEmpty() || failure.isPresent()) {
                return failure;
            }
        }
    }

    /** A job may complete, and a task that waits for a drained dependency says nothing about the copy. */
    private List<SlotHealth> unhealthySlots(View view) {
        SlotHealthRules rules = new DrainRules(view).slotHealth(clock.instant());
        return move.getStoppedServiceIdsList().stream()
                .flatMap(id -> view.services().get(id).stream())
                .filter(service -> service.getSpec().hasReplicated())
                .filter(service -> !rules.dependsOnServiceDrainedFrom(service, move.getFromNodeId()))
                .flatMap(service -> users(view)
                        .filter(task -> task.getServiceId().equals(service.getId()) && !PreStartSteps.isStep(task))
                        .map(Task::getSlot)
                        .distinct()
                        .map(slot -> rules.of(
                                service,
                                view.tasks().inSlot(service.getId(), slot).stream()
                                        .map(this::withoutWaitForCopy)
                                        .toList())))
                .filter(slot -> slot.state() != SlotHealth.State.HEALTHY)
                .toList();
    }

    /** The time limit of a replacement's start must not include the last copy. */
    private Task withoutWaitForCopy(Task task) {
        Task.Builder changed = task.toBuilder();
        if (VolumeUse.isActive(task)) {
            changed.getMetaBuilder().setCreatedAt(switchedAt);
        }
        return changed.build();
    }

    private static boolean isReady(View view, String nodeId) {
        return view.nodes().get(nodeId).filter(VolumeNodes::isReady).isPresent();
    }

    private void observe(View view) {
        hasRun |= onDestination(view).anyMatch(task -> task.getStatus().hasRunningSince());
    }

    /** Returns whether the destination is known not to have run any task with the new copy. */
    boolean haveOnlyFailed() {
        View view = store.view();
        observe(view);
        return !hasRun && isReady(view, move.getToNodeId()) && isReady(view, move.getFromNodeId());
    }

    boolean haveStopped() {
        return onDestination(store.view()).noneMatch(VolumeUse::isLive);
    }

    /** Leaves out the history of an earlier stay on that node. */
    private Stream<Task> onDestination(View view) {
        return users(view)
                .filter(task -> task.getNodeId().equals(move.getToNodeId()) && !earlierTaskIds.contains(task.getId()));
    }

    private Stream<Task> users(View view) {
        return volumes.stream().flatMap(volume -> new VolumeUse(view).tasks(volume).stream());
    }
}
