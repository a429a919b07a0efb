package org.skep.shell.commands.node;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.command.StillRunning;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.command.support.progress.ProgressDisplay;
import org.skep.command.support.progress.ProgressLine;
import org.skep.command.support.progress.WaitLoop;
import org.skep.command.support.volume.MoveProgressLine;
import org.skep.control.Control;
import org.skep.control.status.DrainState;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.GoDuration;
import org.skep.rules.NodeRules;
import org.skep.rules.SlotHealth;

/** Waits until the tasks and volumes of a drained node have moved and the replacements run, and shows the progress. */
record DrainProgress(Control control, InstantSource clock, Session session) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int MAX_LISTED_TASKS = 10;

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
        DrainState state = WaitLoop.every(POLL_INTERVAL, () -> read(node.getId(), name, tasks))
                .deadline(clock, timeout.map(clock.instant()::plus).orElse(Instant.MAX))
                .progress(current -> {
                    taskCounts.accept(current.remaining().size());
                    if (!current.isDrained()) {
                        display.show(lines(name, current, taskCounts.getMax()));
                    }
                })
                .detachedMessage("Node " + name + " is still draining in the background.\nUse `node ps " + name
                        + "` to check progress.")
                .until(DrainState::isDrained);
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
        state.describeLeftData(name).forEach(line -> session.err().println("WARNING! " + line));
    }

    private DrainState read(String id, String name, List<Task> tasksBefore) {
        DrainState state = DrainState.of(
                control.nodes().get(id),
                control.tasks().onNode(id),
                control.volumes().listWithHostPaths(),
                () -> DrainState.unhealthySlots(
                        tasksBefore, control.services().list(), control.tasks()::ofService, clock.instant()));
        Optional<SkepException> obstacle = state.findObstacle(name);
        if (obstacle.isPresent()) {
            throw obstacle.get();
        }
        return state;
    }

    private static List<ProgressLine> lines(String name, DrainState state, int total) {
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
