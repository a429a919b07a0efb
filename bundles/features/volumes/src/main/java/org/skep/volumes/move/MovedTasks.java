package org.skep.volumes.move;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.placement.SlotHealth;
import org.skep.protocol.placement.SlotHealthRules;
import org.skep.protocol.volume.VolumeMove;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.volume.DrainRules;
import org.skep.store.volume.VolumeLease;
import org.skep.store.volume.VolumeUse;

/** Watches the tasks that a move has stopped, while they start on the destination. */
final class MovedTasks {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** A service need not have a time limit for its start. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Store store;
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
            // After an election, the scheduler rejects a node that has not connected yet.
            boolean connecting = view.nodes()
                    .get(move.getToNodeId())
                    .filter(node -> node.getStatus().getState() == NodeStatus.State.UNKNOWN)
                    .isPresent();
            boolean expired = System.nanoTime() - start >= TIMEOUT.toNanos();
            Optional<String> failure = unhealthy.stream()
                    .filter(slot -> expired || !connecting && slot.state() != SlotHealth.State.STARTING)
                    .map(SlotHealth::reason)
                    .findFirst();
            if (unhealthy.isEmpty() || failure.isPresent()) {
                return failure;
            }
        }
    }

    /** A job may end by itself, and a task that waits for a drained dependency says nothing about the copy. */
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
                        .map(slot -> rules.of(service, view.tasks().inSlot(service.getId(), slot))))
                .filter(slot -> slot.state() != SlotHealth.State.HEALTHY)
                .toList();
    }

    private void observe(View view) {
        hasRun |= onDestination(view).anyMatch(task -> task.getStatus().hasRunningSince());
    }

    /** Returns whether the destination is known not to have run any task with the new copy. */
    boolean haveOnlyFailed() {
        View view = store.view();
        observe(view);
        return !hasRun
                && view.nodes()
                        .get(move.getToNodeId())
                        .filter(VolumeNodes::isReady)
                        .isPresent()
                && view.nodes()
                        .get(move.getFromNodeId())
                        .filter(VolumeNodes::isReady)
                        .isPresent();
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
