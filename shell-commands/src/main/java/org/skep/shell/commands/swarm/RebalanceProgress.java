package org.skep.shell.commands.swarm;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.command.StillRunning;
import org.skep.command.support.progress.ProgressDisplay;
import org.skep.command.support.progress.ProgressLine;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.Control;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.Move;

/** Waits until rebalanced tasks have moved, and shows the progress. */
record RebalanceProgress(Control control, Session session, List<Move> moves, Function<Move, String> taskNameOf) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    /** The poll interval when there are too many moves to list individually. */
    private static final Duration SLOW_POLL_INTERVAL = Duration.ofSeconds(2);

    private static final int MAX_LISTED_MOVES = 20;

    /** The progress of one move. STAYED means that the move failed or was abandoned. */
    private enum Stage {
        WAITING,
        MOVING,
        MOVED,
        STAYED
    }

    /** A service's slot on a node. */
    private record SlotPlacement(String service, long slot, String node) {

        static SlotPlacement of(Task task) {
            return new SlotPlacement(task.getServiceId(), task.getSlot(), task.getNodeId());
        }
    }

    /**
     * @throws SkepException {@code NOT_MOVED} with the tasks that did not move
     * @throws StillRunning if the user interrupts the wait
     */
    void await() throws InterruptedException {
        ProgressDisplay display = ProgressDisplay.forSession(session);
        failIfNotMoved(
                WaitLoop.every(moves.size() > MAX_LISTED_MOVES ? SLOW_POLL_INTERVAL : POLL_INTERVAL, this::stages)
                        .progress(stages -> display.show(lines(stages)))
                        .detachedMessage(
                                "The tasks continue to move in the background.\nUse `node ps` or `service ps` to check progress.")
                        .until(stages -> !stages.containsValue(Stage.WAITING) && !stages.containsValue(Stage.MOVING)));
    }

    private Map<Move, Stage> stages() {
        Map<String, Task> tasks =
                control.tasks().list().stream().collect(Collectors.toMap(Task::getId, Function.identity()));
        Set<SlotPlacement> activePlacements = tasks.values().stream()
                .filter(RebalanceProgress::isActive)
                .map(SlotPlacement::of)
                .collect(Collectors.toSet());
        return moves.stream()
                .collect(Collectors.toMap(
                        Function.identity(),
                        move -> stage(Optional.ofNullable(tasks.get(move.getTask())), move, activePlacements)));
    }

    /**
     * Determines the stage of a move. A task that no longer exists counts as moved. A stopped task counts as moved only
     * if its replacement is on the target node. An active task whose {@code relocation} field is unset has stayed,
     * because a failed move clears that field.
     */
    private static Stage stage(Optional<Task> task, Move move, Set<SlotPlacement> activePlacements) {
        if (task.isEmpty()) {
            return Stage.MOVED;
        }
        SlotPlacement target =
                new SlotPlacement(task.get().getServiceId(), task.get().getSlot(), move.getToNode());
        if (!isActive(task.get())) {
            return activePlacements.contains(target) ? Stage.MOVED : Stage.STAYED;
        }
        if (!task.get().hasRelocation()) {
            return Stage.STAYED;
        }
        return activePlacements.contains(target) ? Stage.MOVING : Stage.WAITING;
    }

    private static boolean isActive(Task task) {
        return task.getDesiredState().getNumber() <= TaskState.RUNNING_VALUE
                && task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE;
    }

    private List<ProgressLine> lines(Map<Move, Stage> stages) {
        long moved =
                stages.values().stream().filter(stage -> stage == Stage.MOVED).count();
        ProgressLine overall = ProgressLine.of("overall progress", moved + " out of " + moves.size() + " tasks moved");
        Stream<ProgressLine> moveLines = moves.size() > MAX_LISTED_MOVES
                ? Stream.empty()
                : moves.stream().map(move -> line(move, stages.get(move)));
        return Stream.concat(Stream.of(overall), moveLines).toList();
    }

    private ProgressLine line(Move move, Stage stage) {
        String text = taskNameOf.apply(move) + ": " + stage.name().toLowerCase(Locale.ROOT);
        return new ProgressLine(move.getTask(), text, stage == Stage.WAITING ? "" : text);
    }

    private void failIfNotMoved(Map<Move, Stage> stages) {
        List<String> stayed = moves.stream()
                .filter(move -> stages.get(move) == Stage.STAYED)
                .map(taskNameOf)
                .toList();
        if (!stayed.isEmpty()) {
            throw SkepException.state(
                    "NOT_MOVED",
                    stayed.size() + " of " + moves.size() + " tasks did not reach their new nodes: "
                            + String.join(", ", stayed.subList(0, Math.min(stayed.size(), MAX_LISTED_MOVES)))
                            + (stayed.size() > MAX_LISTED_MOVES ? ", ..." : ""),
                    "their replacement tasks did not start: see \"service ps\"");
        }
    }
}
