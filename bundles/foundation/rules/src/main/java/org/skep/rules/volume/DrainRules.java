package org.skep.rules.volume;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.AnonymousVolume;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.KeptVolume;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.DisabledPlugins;
import org.skep.rules.SlotHealthRules;
import org.skep.store.TableIndex;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * The second rule for data: an operation that cannot finish leaves things as they were. A task stays on its drained
 * node until the task's volumes have moved, and starts there again if it ends. A running replica without data stays
 * until the orchestrator moves it. Only a forced drain stops such tasks.
 */
public record DrainRules(View view) {
    /** By the names of a task's anonymous volumes, and of the volumes whose directories these volumes cover. */
    private static final TableIndex<Task> BY_ANONYMOUS =
            TableIndex.of(task -> task.getStatus().getAnonymousVolumesList().stream()
                    .flatMap(volume ->
                            Stream.concat(Stream.of(volume.getName()), volume.getCoveredVolumesList().stream())));

    /** Returns whether a drain of the node moves the data that the task needs. */
    public boolean movesData(Task task, String nodeId) {
        List<Volume> needed = neededVolumes(task, nodeId);
        return !needed.isEmpty()
                && !spec(nodeId).getKeepVolumes()
                && needed.stream().noneMatch(volume -> VolumeLocations.policy(volume) == RelocatePolicy.WAIT);
    }

    /** Returns why the data that the drain would move with the task must stay. */
    public Optional<String> findMoveObstacle(Task task, String nodeId) {
        return findMoveObstacle(task, nodeId, _ -> false);
    }

    /** @param hasFiles tests the name of an anonymous volume */
    public Optional<String> findMoveObstacle(Task task, String nodeId, Predicate<String> hasFiles) {
        VolumeUse use = new VolumeUse(view);
        List<Volume> group = neededVolumes(task, nodeId).stream()
                .filter(any -> movesData(task, nodeId))
                .flatMap(volume -> use.movingTogether(volume, nodeId).stream())
                .distinct()
                .sorted(Comparator.comparing(Names::of))
                .toList();
        List<Volume> paths = group.stream().filter(Volume::hasHostPath).toList();
        if (!paths.isEmpty()) {
            return Optional.of("Skep does not move the data of "
                    + paths.stream().map(VolumeLocations::describe).collect(Collectors.joining(" and ")) + "; "
                    + RecoveryAdvice.movePaths(paths));
        }
        return group.stream()
                .flatMap(volume -> findMoveObstacle(volume, nodeId, hasFiles).stream())
                .min(Comparator.naturalOrder());
    }

    private Optional<String> findMoveObstacle(Volume volume, String nodeId, Predicate<String> hasFiles) {
        if (new DisabledPlugins(view).find(DisabledPlugins.VOLUMES).isPresent()) {
            return Optional.of("the move of volume " + Names.of(volume) + " requires \"plugin enable volumes\"");
        }
        return VolumeLocations.hasDriverData(volume)
                ? Optional.of("a task also needs volume " + Names.of(volume) + ", whose data Skep cannot move")
                : new VolumeUse(view)
                        .findFixedUser(volume, nodeId)
                        .map(other -> "service " + other + " also mounts volume " + Names.of(volume)
                                + ", and cannot follow the data; remove that service first")
                        .or(() -> findDataOutside(volume, nodeId, hasFiles));
    }

    /** Returns the names of the anonymous volumes that would stay on the node if the volume's tasks left. */
    public Stream<String> anonymousVolumes(Volume volume, String nodeId) {
        return newestTasks(volume, nodeId)
                .flatMap(task -> task.getStatus().getAnonymousVolumesList().stream())
                .filter(anonymous -> !anonymous.getRenewed()
                        && !anonymous.getUnused()
                        && !anonymous.getName().isEmpty())
                .map(AnonymousVolume::getName);
    }

    /** Returns the names of all anonymous volumes and old copies that the node has reported. */
    public Stream<String> keptVolumes(String nodeId) {
        return view.nodes().get(nodeId).stream()
                .flatMap(node -> node.getDescription().getKeptVolumesList().stream())
                .map(KeptVolume::getName);
    }

    /** Returns the last started task of each replica that has the volume on the node. */
    private Stream<Task> newestTasks(Volume volume, String nodeId) {
        return new VolumeUse(view)
                .tasks(volume).stream()
                        .filter(task -> task.getNodeId().equals(nodeId)
                                && task.getDesiredState() != TaskState.REMOVE
                                && task.getStatus().getReportsAnonymousVolumes()
                                && isReplica(task))
                        .collect(Collectors.toMap(
                                task -> task.getServiceId() + "." + task.getSlot(),
                                task -> task,
                                BinaryOperator.maxBy(LogPosition.OLDEST_TASK_FIRST)))
                        .values()
                        .stream();
    }

    /**
     * Returns why files of the volume's tasks would not move with the volume. An anonymous volume below the volume's
     * mount counts as having files, also if only a rollback would use it again.
     *
     * @param hasFiles tests the name of an anonymous volume
     */
    public Optional<String> findDataOutside(Volume volume, String nodeId, Predicate<String> hasFiles) {
        Set<String> withFiles =
                anonymousVolumes(volume, nodeId).filter(hasFiles).collect(Collectors.toSet());
        Stream<String> kept = Stream.concat(Stream.of(Names.of(volume)), withFiles.stream())
                .flatMap(view.tasks().by(BY_ANONYMOUS)::get)
                .filter(task -> task.getNodeId().equals(nodeId) && task.getDesiredState() != TaskState.REMOVE)
                .flatMap(task -> task.getStatus().getAnonymousVolumesList().stream()
                        .filter(anonymous -> withFiles.contains(anonymous.getName())
                                || !anonymous.getRenewed()
                                        && anonymous.getCoveredVolumesList().contains(Names.of(volume)))
                        .map(anonymous -> describeAnonymous(task, anonymous, volume)));
        Stream<String> unknown = new VolumeUse(view)
                .tasks(volume).stream()
                        .filter(VolumeUse::isActive)
                        .flatMap(task -> task.getStatus().hasRunningSince()
                                ? Stream.of(task)
                                : view.tasks().get(task.getPredecessorId()).stream())
                        .filter(task -> task.getNodeId().equals(nodeId)
                                && task.getStatus().hasRunningSince()
                                && !task.getStatus().getReportsAnonymousVolumes())
                        .map(task -> "service " + Sources.serviceName(task)
                                + " has not reported its anonymous volumes; try again while its task runs");
        return Stream.concat(kept, unknown).min(Comparator.naturalOrder());
    }

    private static String describeAnonymous(Task task, AnonymousVolume anonymous, Volume volume) {
        return "service " + Sources.serviceName(task) + " has an anonymous volume at " + anonymous.getTarget()
                + ", which is not part of volume " + Names.of(volume)
                + (anonymous.getName().isEmpty()
                        ? "; upgrade the node first, because version 0.7.0 would delete the files"
                        : "; mount a named volume there, or scale the service to 0 for the move, which leaves its files as an old copy");
    }

    /** Returns whether the drain of the task's node leaves the task alone. */
    public boolean keeps(Task task) {
        String nodeId = task.getNodeId();
        if (task.getStatus().getState() != TaskState.RUNNING) {
            return mayStart(task, nodeId);
        }
        boolean forced = spec(nodeId).getForceDrain();
        if (movesData(task, nodeId)) {
            return !(forced && neededVolumes(task, nodeId).stream().anyMatch(DrainRules::hasFailed));
        }
        return !forced && (waitsForNode(task) || movesInUpdateOrder(task) || outlastsReplicas(task));
    }

    /** Returns whether the task is of a global service, such as a proxy, and a replica on its node may still need it. */
    public boolean outlastsReplicas(Task task) {
        return !PreStartSteps.isStep(task)
                && view.services()
                        .get(task.getServiceId())
                        .filter(service -> service.getSpec().hasGlobal())
                        .isPresent()
                && view.tasks().onNode(task.getNodeId()).stream()
                        .anyMatch(other -> VolumeUse.isLive(other) && isReplica(other));
    }

    /** Returns whether the task is a replica that can be replaced on another node without moving data. */
    public boolean movesInUpdateOrder(Task task) {
        return isReplica(task) && neededVolumes(task, task.getNodeId()).isEmpty() && !waitsForNode(task);
    }

    /** Returns whether the task has data on a node that keeps its volumes during a reboot. */
    public boolean waitsForNode(Task task) {
        return spec(task.getNodeId()).getKeepVolumes() && hasData(task);
    }

    /** Returns whether the task is a replica with a mount whose data is on the task's node. */
    public boolean hasData(Task task) {
        return isReplica(task)
                && localVolumes(task).anyMatch(volume -> VolumeLocations.isCurrentOn(volume, task.getNodeId()));
    }

    /** Returns whether the task can run only where the data of one of its sources is. */
    public boolean needsVolume(Task task) {
        return localVolumes(task)
                .flatMap(volume -> VolumeLocations.current(volume).stream())
                .map(VolumeLocation::getNodeId)
                .anyMatch(nodeId -> spec(nodeId).getKeepVolumes()
                        || !neededVolumes(task, nodeId).isEmpty());
    }

    /** Like {@link #needsVolume}, and also true if the task can run only on the nodes that have a path or a volume. */
    public boolean needsData(Task task) {
        return needsVolume(task)
                || new Sources(view)
                        .of(task).stream()
                                .anyMatch(source -> !source.mayStartEmpty()
                                        && (source.isPath() || VolumeLocations.hasEngineDriver(source.volume())));
    }

    /** A host path with the policy {@code empty} does not keep a task on a node that reboots. */
    private Stream<Volume> localVolumes(Task task) {
        return new Sources(view)
                .of(task).stream()
                        .filter(source -> source.kind().isLocal() && !(source.isPath() && source.mayStartEmpty()))
                        .map(Source::volume);
    }

    private boolean isReplica(Task task) {
        return !PreStartSteps.isStep(task)
                && view.services()
                        .get(task.getServiceId())
                        .filter(service -> service.getSpec().hasReplicated())
                        .isPresent();
    }

    public boolean isDrained(String nodeId) {
        return spec(nodeId).getAvailability() == NodeSpec.Availability.DRAIN;
    }

    private NodeSpec spec(String nodeId) {
        return view.nodes().get(nodeId).map(Node::getSpec).orElse(NodeSpec.getDefaultInstance());
    }

    /** Returns whether the task may start on the node although the node is drained. */
    public boolean mayStart(Task task, String nodeId) {
        if (nodeId.equals(task.getNodeId()) && isDrained(nodeId) && outlastsReplicas(task)) {
            return !spec(nodeId).getForceDrain()
                    && view.nodes().get(nodeId).orElseThrow().getStatus().getState() == NodeStatus.State.READY;
        }
        return movesData(task, nodeId)
                && view.nodes()
                        .get(nodeId)
                        .filter(node ->
                                neededVolumes(task, nodeId).stream().anyMatch(volume -> staysInUse(volume, node)))
                        .isPresent();
    }

    /** Returns whether the node is drained, but runs the volume's tasks until the volume has moved. */
    public static boolean staysInUse(Volume volume, Node node) {
        return node.getStatus().getState() == NodeStatus.State.READY
                && node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN
                && !node.getSpec().getForceDrain()
                && isLeaving(volume, node.getId());
    }

    private static boolean isLeaving(Volume volume, String nodeId) {
        return volume.getMove().getDrain()
                && volume.getMove().getFromNodeId().equals(nodeId)
                && VolumeLocations.isCurrentOn(volume, nodeId);
    }

    /** Returns whether the last move of a drain has failed, even if the move is being repeated. */
    public static boolean hasFailed(Volume volume) {
        return volume.getMove().getDrain() && !volume.getMove().getError().isEmpty();
    }

    /** Returns the volumes that the drain of the node has failed to move. */
    public List<Volume> failedVolumes(String nodeId) {
        return view.volumes().by(VolumeIndexes.MOVES).stream()
                .filter(volume -> hasFailed(volume) && (isLeaving(volume, nodeId) || awaitsOtherMove(volume, nodeId)))
                .toList();
    }

    /** The move of this node's copy waits while the move of another node's copy fails. */
    private boolean awaitsOtherMove(Volume volume, String nodeId) {
        return new VolumeUse(view)
                .liveTasks(volume).stream()
                        .filter(task -> task.getNodeId().equals(nodeId) && VolumeUse.isActive(task))
                        .anyMatch(task -> movesData(task, nodeId)
                                && neededVolumes(task, nodeId).contains(volume));
    }

    public SlotHealthRules slotHealth(Instant now) {
        return new SlotHealthRules(view.services()::named, view.tasks()::ofService, now);
    }

    /** Returns the tasks that stay on the drained node because a replacement has failed. */
    public List<Task> blockedTasks(String nodeId) {
        return view.tasks().onNode(nodeId).stream()
                .filter(task -> task.hasDrainFailure() && VolumeUse.isActive(task))
                .toList();
    }

    /**
     * Makes a repeated drain try the failed moves again at once, and report only its own failures. The scheduler
     * replaces a failed move of a volume without an error.
     */
    public static void retry(Transaction tx, String nodeId) {
        for (Task task : new DrainRules(tx).blockedTasks(nodeId)) {
            tx.update(task.toBuilder().clearDrainFailure().build());
        }
        for (Volume volume : new DrainRules(tx).failedVolumes(nodeId)) {
            if (!VolumeLocations.isMoving(volume)) {
                tx.update(volume.toBuilder()
                        .setMove(volume.getMove().toBuilder().clearError())
                        .build());
            }
        }
    }

    private List<Volume> neededVolumes(Task task, String nodeId) {
        return new VolumeUse(view).neededVolumes(task, nodeId);
    }
}
