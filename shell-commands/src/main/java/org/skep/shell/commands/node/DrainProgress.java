package org.skep.shell.commands.node;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.command.StillRunning;
import org.skep.control.Control;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.placement.ConstraintRejection;
import org.skep.protocol.placement.NodeRules;
import org.skep.protocol.placement.SlotHealth;
import org.skep.protocol.placement.SlotHealthRules;
import org.skep.protocol.value.GoDuration;
import org.skep.protocol.volume.VolumeMove;
import org.skep.shell.commands.listing.NaturalOrder;
import org.skep.shell.commands.progress.ProgressDisplay;
import org.skep.shell.commands.progress.ProgressLine;
import org.skep.shell.commands.progress.WaitLoop;
import org.skep.shell.commands.volume.MoveProgressLine;

/** Waits until the tasks and volumes of a drained node have moved and the replacements run, and shows the progress. */
record DrainProgress(Control control, InstantSource clock, Session session) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int MAX_LISTED_TASKS = 10;
    private static final int MAX_LISTED_FAILURES = 3;

    /**
     * @param node the node as the drain has stored it
     * @param name the node's name as the user typed it
     * @param tasks the tasks that were on the node before the drain
     * @throws SkepException {@code NOT_DRAINED} if a task or a volume cannot move, or after {@code timeout}
     * @throws StillRunning if the user interrupts the wait
     */
    void await(Node node, String name, List<Task> tasks, Optional<Duration> timeout) throws InterruptedException {
        if (!NodeRules.isHealthy(node)) {
            session.err()
                    .println("WARNING! Node " + name + " may not report that its tasks have stopped, because "
                            + node.getDescription().getProblem() + ".");
        }
        ProgressDisplay display = ProgressDisplay.forSession(session);
        IntSummaryStatistics taskCounts = new IntSummaryStatistics();
        State state = WaitLoop.every(POLL_INTERVAL, () -> read(node, name, tasks))
                .deadline(clock, timeout.map(clock.instant()::plus).orElse(Instant.MAX))
                .progress(current -> {
                    taskCounts.accept(current.remaining().size());
                    if (!current.isDrained()) {
                        display.show(lines(name, current, taskCounts.getMax()));
                    }
                })
                .detachedMessage("Node " + name + " is still draining in the background.\nUse `node ps " + name
                        + "` to check progress.")
                .until(State::isDrained);
        if (!state.remaining().isEmpty()) {
            throw timeoutError(name, state.remaining(), timeout.orElseThrow());
        }
        if (!state.moving().isEmpty()) {
            throw SkepException.state(
                    "NOT_DRAINED",
                    "volume " + Names.of(state.moving().get(0)) + " is still on " + name + " after "
                            + GoDuration.print(timeout.orElseThrow()),
                    "the node is still draining");
        }
        for (SlotHealth slot : state.slots()) {
            if (slot.state() == SlotHealth.State.STARTING) {
                throw SkepException.state(
                        "NOT_DRAINED",
                        "node " + name + " has no tasks, but " + slot.reason() + " after "
                                + GoDuration.print(timeout.orElseThrow()),
                        "see \"service ps\"");
            }
            session.err().println("WARNING! After the drain, " + slot.reason());
        }
        warnAboutData(node.getId(), name, state.volumes());
    }

    /** @param slots the slots that had a task on the node, and are not healthy yet */
    private record State(List<Task> remaining, List<Volume> volumes, List<Volume> moving, List<SlotHealth> slots) {
        boolean isDrained() {
            return remaining.isEmpty()
                    && moving.isEmpty()
                    && slots.stream().noneMatch(slot -> slot.state() == SlotHealth.State.STARTING);
        }
    }

    private State read(Node node, String name, List<Task> tasks) {
        List<Task> remaining = remainingTasks(node.getId());
        List<Volume> volumes = control.volumes().listWithHostPaths();
        List<Volume> moving = volumes.stream()
                .filter(volume -> (VolumeLocations.isMoving(volume) || awaitsRetry(volume.getMove()))
                        && volume.getMove().getFromNodeId().equals(node.getId()))
                .toList();
        List<SlotHealth> slots = remaining.isEmpty() ? unhealthySlots(tasks) : List.of();
        // Other moves finish first, so that the error describes the final state.
        if (moving.isEmpty() && !node.getSpec().getForceDrain()) {
            requireNoFailedMove(node.getId(), name, volumes);
            requireNoFailedReplacement(name, remaining, slots);
        }
        return new State(remaining, volumes, moving, slots);
    }

    private List<SlotHealth> unhealthySlots(List<Task> tasks) {
        Map<String, Set<Long>> slotsByService = tasks.stream()
                // An earlier command may have started the drain.
                .filter(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE
                        || task.getStatus().getState() == TaskState.SHUTDOWN)
                .collect(Collectors.groupingBy(
                        Task::getServiceId, Collectors.mapping(Task::getSlot, Collectors.toSet())));
        List<Service> services = control.services().list();
        SlotHealthRules rules = new SlotHealthRules(
                name -> services.stream()
                        .filter(service -> Names.of(service).equals(name))
                        .findFirst(),
                control.tasks()::ofService,
                clock.instant());
        return services.stream()
                .filter(service -> service.getSpec().hasReplicated() && slotsByService.containsKey(service.getId()))
                .flatMap(service -> control.tasks().ofService(service.getId()).stream()
                        .filter(task -> slotsByService.get(service.getId()).contains(task.getSlot()))
                        .collect(Collectors.groupingBy(Task::getSlot))
                        .values()
                        .stream()
                        .map(slot -> rules.of(service, slot)))
                .filter(slot -> slot.state() != SlotHealth.State.HEALTHY)
                .toList();
    }

    private static void requireNoFailedReplacement(String name, List<Task> remaining, List<SlotHealth> slots) {
        for (Task task : remaining) {
            if (task.hasDrainFailure() && task.getDesiredStateValue() <= TaskState.RUNNING_VALUE) {
                throw SkepException.state(
                        "NOT_DRAINED",
                        "cannot drain node " + name + ": task " + TaskNames.of(task) + " cannot move: "
                                + task.getDrainFailure().getError(),
                        "the task keeps running; remove the cause and repeat the command, or add --force to stop the task");
            }
        }
        for (SlotHealth slot : slots) {
            if (slot.state() == SlotHealth.State.FAILED) {
                throw SkepException.state(
                        "NOT_DRAINED",
                        "node " + name + " has no tasks, but " + slot.reason(),
                        "see \"service ps\", or make the node active again");
            }
        }
    }

    private static List<ProgressLine> lines(String name, State state, int total) {
        String line =
                state.remaining().size() + " of " + total + (total == 1 ? " task" : " tasks") + " still on " + name;
        if (state.remaining().isEmpty() && state.moving().isEmpty()) {
            line = "waiting until the replacements are healthy";
        }
        return Stream.concat(
                        Stream.of(new ProgressLine(name, line, line)),
                        state.moving().stream()
                                .filter(VolumeLocations::isMoving)
                                .map(volume -> MoveProgressLine.of(Names.of(volume), volume.getMove())))
                .toList();
    }

    private static boolean awaitsRetry(VolumeMove move) {
        return move.getDrain()
                && move.getPhase() == VolumeMove.Phase.FAILED
                && move.getError().isEmpty();
    }

    private static void requireNoFailedMove(String id, String name, List<Volume> volumes) {
        String failures = volumes.stream()
                .filter(volume -> volume.getMove().getDrain()
                        && volume.getMove().getFromNodeId().equals(id)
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
        if (!failures.isEmpty()) {
            throw SkepException.state(
                    "NOT_DRAINED",
                    "cannot drain node " + name + ": " + failures,
                    "the tasks that need the data stay on the node, and \"volume data\" lists them all; remove the cause and repeat the command, or add --force to stop the tasks");
        }
    }

    private void warnAboutData(String id, String name, List<Volume> volumes) {
        volumes.stream()
                .filter(volume -> VolumeLocations.isCurrentOn(volume, id) && !VolumeLocations.hasEngineDriver(volume))
                .filter(volume -> HostPaths.isVolume(volume)
                        || VolumeLocations.records(volume).stream()
                                .anyMatch(record -> record.getNodeId().equals(id)))
                .forEach(volume -> session.err()
                        .println("WARNING! Node " + name + " still has data of " + VolumeLocations.describe(volume)
                                + (volume.getMove().getDrain()
                                                && !volume.getMove().getError().isEmpty()
                                        ? ": " + volume.getMove().getError()
                                        : "")));
    }

    private List<Task> remainingTasks(String id) {
        boolean down = control.nodes().get(id).getStatus().getState() == NodeStatus.State.DOWN;
        return control.tasks().onNode(id).stream()
                .filter(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE
                        || ConstraintRejection.mayStillRun(task))
                // The task states of a down node are unknown, so ignore its tasks whose desired state is past RUNNING.
                .filter(task -> !down || task.getDesiredState().getNumber() <= TaskState.RUNNING_VALUE)
                .toList();
    }

    private static SkepException timeoutError(String name, List<Task> remaining, Duration timeout) {
        String names = remaining.stream()
                .map(TaskNames::of)
                .sorted(new NaturalOrder())
                .limit(MAX_LISTED_TASKS)
                .collect(Collectors.joining(", "));
        return SkepException.state(
                "NOT_DRAINED",
                remaining.size() + (remaining.size() == 1 ? " task is" : " tasks are") + " still on " + name + " after "
                        + GoDuration.print(timeout) + ": " + names
                        + (remaining.size() > MAX_LISTED_TASKS ? ", ..." : ""),
                "the node is still draining");
    }
}
