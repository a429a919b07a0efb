package org.skep.control.status;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeMove;
import org.skep.rules.ConstraintRejection;
import org.skep.rules.SlotHealth;
import org.skep.rules.SlotHealthRules;

/**
 * How far the drain of a node has come, for {@code node drain --wait} and for the dashboard.
 *
 * @param remaining the tasks that may still run on the node
 * @param volumes all volumes and host paths of the swarm
 * @param slots the slots that had a task on the node, and are not healthy yet; empty while tasks remain
 */
public record DrainState(Node node, List<Task> remaining, List<Volume> volumes, List<SlotHealth> slots) {

    private static final int MAX_LISTED_FAILURES = 3;

    /** @param unhealthySlots called only if no task remains; see {@link #unhealthySlots} */
    public static DrainState of(
            Node node, Collection<Task> tasksOnNode, List<Volume> volumes, Supplier<List<SlotHealth>> unhealthySlots) {
        boolean down = node.getStatus().getState() == NodeStatus.State.DOWN;
        List<Task> remaining = tasksOnNode.stream()
                .filter(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE
                        || ConstraintRejection.mayStillRun(task))
                // The task states of a down node are unknown, so ignore its tasks whose desired state is past RUNNING.
                .filter(task -> !down || task.getDesiredState().getNumber() <= TaskState.RUNNING_VALUE)
                .toList();
        return new DrainState(node, remaining, volumes, remaining.isEmpty() ? unhealthySlots.get() : List.of());
    }

    /**
     * @param drained the tasks that were on the node before the drain
     * @param tasks returns the tasks of a service's replicas, by the service's ID
     */
    public static List<SlotHealth> unhealthySlots(
            Collection<Task> drained, List<Service> services, Function<String, Collection<Task>> tasks, Instant now) {
        Map<String, Set<Long>> slotsByService = drained.stream()
                // An earlier command may have started the drain.
                .filter(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE
                        || task.getStatus().getState() == TaskState.SHUTDOWN)
                .collect(Collectors.groupingBy(
                        Task::getServiceId, Collectors.mapping(Task::getSlot, Collectors.toSet())));
        SlotHealthRules rules = new SlotHealthRules(
                name -> services.stream()
                        .filter(service -> Names.of(service).equals(name))
                        .findFirst(),
                tasks,
                now);
        return services.stream()
                .filter(service -> service.getSpec().hasReplicated() && slotsByService.containsKey(service.getId()))
                .flatMap(service -> tasks.apply(service.getId()).stream()
                        .filter(task -> slotsByService.get(service.getId()).contains(task.getSlot()))
                        .collect(Collectors.groupingBy(Task::getSlot))
                        .values()
                        .stream()
                        .map(slot -> rules.of(service, slot)))
                .filter(slot -> slot.state() != SlotHealth.State.HEALTHY)
                .toList();
    }

    public boolean isDrained() {
        return remaining.isEmpty()
                && moving().isEmpty()
                && slots.stream().noneMatch(slot -> slot.state() == SlotHealth.State.STARTING);
    }

    /** Returns the volumes that are leaving the node. */
    public List<Volume> moving() {
        return volumes.stream()
                .filter(volume -> (VolumeLocations.isMoving(volume) || awaitsRetry(volume.getMove()))
                        && volume.getMove().getFromNodeId().equals(node.getId()))
                .toList();
    }

    private static boolean awaitsRetry(VolumeMove move) {
        return move.getDrain()
                && move.getPhase() == VolumeMove.Phase.FAILED
                && move.getError().isEmpty();
    }

    /** Returns why the drain cannot complete, with the remedy as the hint. */
    public Optional<SkepException> findObstacle(String name) {
        // Other moves finish first, so that the error describes the final state.
        if (!moving().isEmpty() || node.getSpec().getForceDrain()) {
            return Optional.empty();
        }
        return findFailedMoves(name).or(() -> findUnmovableTask(name)).or(() -> findFailedReplacement(name));
    }

    private Optional<SkepException> findFailedMoves(String name) {
        String failures = volumes.stream()
                .filter(volume -> volume.getMove().getDrain()
                        && volume.getMove().getFromNodeId().equals(node.getId())
                        && !volume.getMove().getError().isEmpty())
                // The sources of a group have one error.
                .collect(Collectors.groupingBy(
                        volume -> volume.getMove().getError(),
                        TreeMap::new,
                        Collectors.mapping(VolumeLocations::describe, Collectors.joining(", "))))
                .entrySet()
                .stream()
                .map(failure -> failure.getValue() + " cannot move: " + failure.getKey())
                .limit(MAX_LISTED_FAILURES)
                .collect(Collectors.joining("; "));
        return failures.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        notDrained(
                                "cannot drain node " + name + ": " + failures,
                                "the tasks that need the data stay on the node, and \"volume data\" lists them all; remove the cause and repeat the command, or add --force to stop the tasks"));
    }

    private Optional<SkepException> findUnmovableTask(String name) {
        return remaining.stream()
                .filter(task -> task.hasDrainFailure() && task.getDesiredStateValue() <= TaskState.RUNNING_VALUE)
                .findFirst()
                .map(
                        task -> notDrained(
                                "cannot drain node " + name + ": task " + TaskNames.of(task) + " cannot move: "
                                        + task.getDrainFailure().getError(),
                                "the task keeps running; remove the cause and repeat the command, or add --force to stop the task"));
    }

    private Optional<SkepException> findFailedReplacement(String name) {
        return slots.stream()
                .filter(slot -> slot.state() == SlotHealth.State.FAILED)
                .findFirst()
                .map(slot -> notDrained(
                        "node " + name + " has no tasks, but " + slot.reason(),
                        "see \"service ps\", or make the node active again"));
    }

    private static SkepException notDrained(String message, String hint) {
        return SkepException.state("NOT_DRAINED", message, hint);
    }

    /** Returns a sentence for each volume and host path whose current data is on the node, and is not moving. */
    public List<String> describeLeftData(String name) {
        List<Volume> moving = moving();
        return volumes.stream()
                .filter(volume -> VolumeLocations.hasLocalDataOn(volume, node.getId()) && !moving.contains(volume))
                .map(volume -> "Node " + name + " still has data of " + VolumeLocations.describe(volume)
                        + (volume.getMove().getDrain()
                                        && !volume.getMove().getError().isEmpty()
                                ? ": " + volume.getMove().getError()
                                : ""))
                .toList();
    }
}
