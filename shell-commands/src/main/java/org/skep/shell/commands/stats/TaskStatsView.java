package org.skep.shell.commands.stats;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.reach.Usage;

/**
 * Shows the resource usage of tasks as a live table. Nodes take samples only on request, and rates are computed from
 * two consecutive samples.
 */
final class TaskStatsView implements Outcome.Frames {

    private static final Comparator<TaskStatsRow> BUSIEST_FIRST = Comparator.comparingDouble(TaskStatsRow::cpuPercent)
            .reversed()
            .thenComparing(row -> TaskNames.of(row.task()), new NaturalOrder());

    private final Control control;
    private final Supplier<List<Task>> tasks;
    private final ListOptions options;
    private final SampleDelay delay;
    private Map<String, Usage> previousSamples = Map.of();

    /** Waits between two samples. */
    @FunctionalInterface
    interface SampleDelay {
        /** Long enough to compute a rate, and short enough for a live view. */
        SampleDelay ONE_SECOND = () -> Thread.sleep(Duration.ofSeconds(1).toMillis());

        void await() throws InterruptedException;
    }

    /** @param tasks supplies the tasks before each sample; only running tasks are shown */
    TaskStatsView(Control control, Supplier<List<Task>> tasks, ListOptions options, SampleDelay delay) {
        this.control = control;
        this.tasks = tasks;
        this.options = options;
        this.delay = delay;
    }

    /** @param once print a single table, which still takes two samples to compute rates */
    Outcome show(boolean once) throws InterruptedException {
        previousSamples = sample(running());
        return once ? next().orElseThrow() : Outcome.live(this);
    }

    private List<Task> running() {
        return tasks.get().stream()
                .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                .toList();
    }

    private Map<String, Usage> sample(List<Task> running) throws InterruptedException {
        if (running.isEmpty()) {
            return Map.of();
        }
        // reach() sends the request to the nodes that run the tasks.
        return control.taskAccess().usage(running.stream().map(Task::getId).toList()).stream()
                .collect(Collectors.toMap(Usage::getTaskId, Function.identity(), (first, second) -> second));
    }

    @Override
    public Optional<Outcome> next() throws InterruptedException {
        delay.await();
        try {
            return Optional.of(nextTable());
        } catch (SkepException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw e;
        }
    }

    private Outcome nextTable() throws InterruptedException {
        List<Task> running = running();
        Map<String, Usage> currentSamples = sample(running);
        Map<String, String> hostnames = new HashMap<>();
        for (Node node : control.nodes().list()) {
            hostnames.put(node.getId(), node.getDescription().getHostname());
        }
        Map<String, Usage> earlier = previousSamples;
        previousSamples = currentSamples;
        List<TaskStatsRow> rows = running.stream()
                .map(task -> new TaskStatsRow(
                        task,
                        hostnames.getOrDefault(task.getNodeId(), task.getNodeId()),
                        Optional.ofNullable(earlier.get(task.getId())),
                        Optional.ofNullable(currentSamples.get(task.getId()))))
                .sorted(BUSIEST_FIRST)
                .toList();
        return table(rows);
    }

    private Outcome table(List<TaskStatsRow> rows) {
        List<Column<TaskStatsRow>> columns = List.of(
                Column.hidden("ID", "ID", row -> TableText.shortId(row.task().getId(), options.noTrunc())),
                Column.of("NAME", "Name", row -> TaskNames.of(row.task())),
                Column.of("NODE", "Node", TaskStatsRow::hostname),
                Column.of("CPU %", "CPUPerc", TaskStatsRow::cpu),
                Column.of("MEM USAGE / LIMIT", "MemUsage", TaskStatsRow::memory),
                Column.of("MEM %", "MemPerc", TaskStatsRow::memoryPercent),
                Column.of("NET I/O", "NetIO", TaskStatsRow::network),
                Column.of("BLOCK I/O", "BlockIO", TaskStatsRow::disk),
                Column.of("PIDS", "PIDs", TaskStatsRow::processes));
        return Outcome.table(columns, rows, options);
    }
}
