package org.skep.scheduler.volume;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.protocol.Ids;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMove;
import org.skep.rules.InvalidConstraintException;
import org.skep.rules.StockEngine;
import org.skep.rules.placement.NodeFilter;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.SourceCheck;
import org.skep.rules.placement.TaskRequirements;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.OldCopies;
import org.skep.rules.volume.VolumeIndexes;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;
import org.skep.scheduler.index.NodeIndex;
import org.skep.store.Store;
import org.skep.store.View;

/** Chooses the destinations for the volumes on drained nodes, and queues their moves. */
public final class DrainMoves {
    /** The time after which a move that failed is tried again. */
    public static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    /** The delay after a move that failed when it had already stopped the tasks, because each attempt is an outage. */
    public static final Duration RETRY_DELAY_AFTER_STOP = Duration.ofHours(1);

    private final Store store;
    private final NodeIndex index;
    private final MountSearches searches;
    private final Instant now;
    private final List<String> reservations = new ArrayList<>();
    private boolean needsRetry;

    public DrainMoves(Store store, NodeIndex index, MountSearches searches, Instant now) {
        this.searches = searches;
        this.store = store;
        this.index = index;
        this.now = now;
    }

    /** @return whether a failed move waits for its retry */
    public boolean plan() throws InterruptedException {
        View view = store.view();
        try {
            List<Volume> moving = view.volumes().by(VolumeIndexes.MOVES).stream()
                    .filter(VolumeLocations::isMoving)
                    .toList();
            moving.forEach(volume ->
                    reserve(activeTasks(List.of(volume), view), volume.getMove().getToNodeId()));
            for (Volume volume : candidates(view)) {

                if (volume.getMove().getDrain()
                        && volume.getMove().getPhase() == VolumeMove.Phase.FAILED
                        && !isStillNeeded(volume, view)) {
                    write(
                            List.of(volume),
                            volume.getMove().toBuilder().setDrain(false).build());
                }
                for (VolumeLocation location : VolumeLocations.current(volume)) {
                    if (isDrained(view, location.getNodeId())) {
                        plan(
                                volume.getId(),
                                view.nodes().get(location.getNodeId()).orElseThrow());
                    }
                }
            }
        } finally {
            reservations.forEach(index::removeTask);
        }
        return needsRetry;
    }

    /** Returns the volumes of drains and of drained nodes, in order of ID. */
    private static List<Volume> candidates(View view) {
        Stream<Volume> onDrainedNodes = view.nodes().all().stream()
                .filter(node -> isDrained(view, node.getId()))
                .flatMap(node -> view.volumes().by(VolumeIndexes.BY_NODE).get(node.getId()));
        return Stream.concat(view.volumes().by(VolumeIndexes.MOVES).stream(), onDrainedNodes)
                .distinct()
                .sorted(Comparator.comparing(Volume::getId))
                .toList();
    }

    private static boolean isStillNeeded(Volume volume, View view) {
        String from = volume.getMove().getFromNodeId();
        return isDrained(view, from)
                && view.nodes().get(from).orElseThrow().getStatus().getState() != NodeStatus.State.DOWN
                && needsMove(volume, from, view);
    }

    private static boolean isDrained(View view, String nodeId) {
        return view.nodes()
                .get(nodeId)
                .filter(node -> node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN)
                .isPresent();
    }

    private void plan(String volumeId, Node source) throws InterruptedException {
        View view = store.view();
        VolumeUse use = new VolumeUse(view);
        Optional<Volume> volume = view.volumes().get(volumeId).filter(VolumeLease::isIdle);
        if (volume.isEmpty()
                || source.getStatus().getState() != NodeStatus.State.READY
                || !needsMove(volume.get(), source.getId(), view)) {
            return;
        }
        // The failed move of a host path keeps tasks on the node, but must not bring new tasks there.
        if (volume.get().hasHostPath()
                && activeTasks(List.of(volume.get()), view).stream()
                        .noneMatch(task -> task.getNodeId().equals(source.getId()))) {
            return;
        }
        // A volume has one move. Two drained nodes with separate copies would overwrite each other's failure forever.
        if (DrainRules.hasFailed(volume.get())
                && !volume.get().getMove().getFromNodeId().equals(source.getId())
                && isStillNeeded(volume.get(), view)) {
            return;
        }
        List<Volume> group = use.movingTogether(volume.get(), source.getId());
        VolumeMove last = DrainRules.hasFailed(volume.get()) ? volume.get().getMove() : VolumeMove.getDefaultInstance();
        if (!last.getToNodeId().isEmpty()
                && now.isBefore(Times.instant(last.getFinishedAt())
                        .plus(last.getStoppedTasks() ? RETRY_DELAY_AFTER_STOP : RETRY_DELAY))) {
            needsRetry = true;
        } else if (group.stream().allMatch(VolumeLease::isIdle)) {
            queue(group, source, last, view);
        }
    }

    private static boolean needsMove(Volume volume, String nodeId, View view) {
        return activeTasks(List.of(volume), view).stream()
                .filter(task -> task.getNodeId().equals(nodeId)
                        || task.getNodeId().isEmpty()
                                && VolumeLocations.current(volume).size() == 1)
                .anyMatch(task -> new DrainRules(view).movesData(task, nodeId)
                        && new VolumeUse(view).neededVolumes(task, nodeId).contains(volume));
    }

    private void queue(List<Volume> group, Node source, VolumeMove last, View view) throws InterruptedException {
        List<Task> tasks = activeTasks(group, view);
        VolumeMove.Builder move = VolumeMove.newBuilder()
                .setId(Ids.random())
                .setFromNodeId(source.getId())
                .setDrain(true)
                .setError(last.getError());
        Optional<String> obstacle = StockEngine.runsOn(source)
                ? Optional.of("the node runs dockerd, which cannot move volumes")
                : tasks.stream()
                        .flatMap(task -> new DrainRules(view).findMoveObstacle(task, source.getId()).stream())
                        .min(Comparator.naturalOrder());
        List<SourceCheck> checks = new ArrayList<>();
        for (Task task : tasks) {
            searches.find(task, view.nodes().all(), obstacle.isEmpty() ? SourceCheck.names(view, task) : Set.of())
                    .ifPresent(search -> checks.add(new SourceCheck(view, search, task)));
        }
        if (checks.size() < tasks.size()) {
            return;
        }
        // A repeated drain must find a directory that the user has just copied.
        tasks.stream().filter(any -> obstacle.isEmpty()).forEach(searches::forget);
        Function<PlacementNode, Optional<String>> missingSource = node -> checks.stream()
                .flatMap(check -> check.findProblems(List.of(node.nodeId())).values().stream()
                        .map(problem -> check.explain(List.of(problem))))
                .min(Comparator.naturalOrder());
        List<PlacementNode> suitable = obstacle.isEmpty() ? destinations(group, tasks, view) : List.of();
        Optional<PlacementNode> destination = suitable.stream()
                .filter(node -> missingSource.apply(node).isEmpty())
                .findFirst();
        if (destination.isPresent()) {
            write(group, move.setToNodeId(destination.get().nodeId()).build());
            reserve(tasks, destination.get().nodeId());
            return;
        }
        String error = obstacle.or(() -> suitable.stream().findFirst().flatMap(missingSource))
                .orElse("no other node can take the task and its data");
        if (!last.getError().equals(error)) {
            // The groups of two volumes can overlap, and must not overwrite each other's errors forever.
            write(
                    group.stream()
                            .filter(volume -> volume.equals(group.get(0))
                                    || !DrainRules.hasFailed(volume) && needsMove(volume, source.getId(), view))
                            .toList(),
                    move.setPhase(VolumeMove.Phase.FAILED)
                            .setError(error)
                            .setFinishedAt(Times.timestamp(now))
                            .build());
        }
        // Tasks that end may make room.
        needsRetry = true;
    }

    /** Returns the suitable nodes, those with the fewest tasks first. After a failed move, all are tried in turn. */
    private List<PlacementNode> destinations(List<Volume> group, List<Task> tasks, View view) {
        VolumeMove last = group.get(0).getMove();
        Comparator<PlacementNode> order = last.getDrain()
                        && last.getPhase() == VolumeMove.Phase.FAILED
                        && !last.getToNodeId().isEmpty()
                ? Comparator.comparing(node -> node.nodeId().compareTo(last.getToNodeId()) <= 0)
                : Comparator.comparingInt(PlacementNode::activeTasks);
        List<TaskRequirements> requirements;
        try {
            requirements = tasks.stream()
                    .map(task -> TaskRequirements.of(new VolumeUse(view).replacement(task), view))
                    .toList();
        } catch (InvalidConstraintException e) {
            return List.of();
        }
        return index.all().stream()
                .filter(node -> !StockEngine.runsOn(node.node()))
                .filter(node -> requirements.stream()
                        .allMatch(required ->
                                NodeFilter.findRejecting(node, required).isEmpty()))
                .filter(node -> group.stream().noneMatch(volume -> OldCopies.isInTheWay(volume, node.node())))
                .sorted(order.thenComparing(PlacementNode::nodeId))
                .toList();
    }

    private static List<Task> activeTasks(List<Volume> volumes, View view) {
        return volumes.stream()
                .flatMap(volume -> new VolumeUse(view).tasks(volume).stream())
                .filter(VolumeUse::isActive)
                .distinct()
                .toList();
    }

    /** Counts the tasks on their future node while planning, so that the moves of one drain do not overfill that node. */
    private void reserve(List<Task> tasks, String nodeId) {
        for (Task task : tasks) {
            String id = "moving-" + task.getId();
            reservations.add(id);
            index.put(task.toBuilder()
                    .setId(id)
                    .setNodeId(nodeId)
                    .setStatus(TaskStatus.newBuilder().setState(TaskState.ASSIGNED))
                    .build());
        }
    }

    /** Writes nothing if a volume has changed meanwhile. That change causes another plan. */
    private void write(List<Volume> group, VolumeMove move) throws InterruptedException {
        store.update(tx -> {
            if (group.stream()
                    .allMatch(volume -> tx.volumes().get(volume.getId()).equals(Optional.of(volume)))) {
                group.forEach(
                        volume -> tx.update(volume.toBuilder().setMove(move).build()));
            }
            return null;
        });
    }
}
