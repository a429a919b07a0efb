package org.skep.shell.commands.listing;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.command.Abbreviated;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.command.support.listing.FilterKeys;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.command.support.listing.PortList;
import org.skep.command.support.listing.TableText;
import org.skep.docker.json.Tree;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.value.HumanDurations;

/**
 * The task table that {@code service ps} and {@code node ps} print. Tasks are grouped by slot. The slot's current task
 * comes first, and the slot's earlier tasks are indented below the current task.
 */
public final class TaskTableFormat {

    private static final int ERROR_WIDTH = 30;
    private static final List<String> STATES = Arrays.stream(TaskState.values())
            .filter(state -> state != TaskState.UNRECOGNIZED)
            .map(Tree::word)
            .toList();
    private static final Comparator<Task> NEWEST_FIRST =
            LogPosition.OLDEST_TASK_FIRST.thenComparing(Task::getId).reversed();

    /**
     * Sorts by desired state before age, because after a start-first rollback the running task is older than the failed
     * task.
     */
    private static final Comparator<Task> CURRENT_FIRST = Comparator.<Task, Boolean>comparing(
                    task -> task.getDesiredState().getNumber() >= TaskState.SHUTDOWN_VALUE)
            .thenComparing(NEWEST_FIRST);

    private final Instant now;
    private final Map<String, String> hostnames;
    private final boolean resolveNames;

    private record Row(Task task, String name, boolean isEarlierTask) {}

    public TaskTableFormat(Instant now, List<Node> nodes, boolean resolveNames) {
        this.now = now;
        this.resolveNames = resolveNames;
        this.hostnames = nodes.stream()
                .collect(Collectors.toMap(
                        Node::getId, node -> node.getDescription().getHostname(), (a, b) -> a));
    }

    /** The keys that tasks can be filtered by. */
    public static FilterKeys<Task> keys(Function<String, String> resolveNodeId) {
        return new FilterKeys<Task>()
                .prefix("id", Task::getId)
                .label("label", task -> task.getServiceAnnotations().getLabelsMap())
                .prefix("name", TaskNames::of)
                .key("node", (task, node) -> task.getNodeId().equals(resolveNodeId.apply(node)))
                .key(
                        "service",
                        (task, service) -> task.getServiceId().startsWith(service)
                                || task.getServiceAnnotations().getName().equals(service))
                .oneOf("runtime", List.of("container", "plugin"), (task, runtime) -> runtime.equals("container"))
                .oneOf("desired-state", STATES, TaskTableFormat::hasDesiredState);
    }

    public Outcome print(List<Task> tasks, ListOptions options) {
        boolean noTrunc = options.noTrunc();
        boolean isTableFormat = options.format().isEmpty() || options.format().startsWith("table");
        List<Column<Row>> columns = List.of(
                Column.of("ID", "ID", row -> TableText.shortId(row.task.getId(), noTrunc)),
                Column.of("NAME", "Name", row -> (row.isEarlierTask && isTableFormat ? " \\_ " : "") + row.name),
                Column.of(
                        "IMAGE",
                        "Image",
                        row -> TableText.shortImage(
                                row.task.getSpec().getContainer().getImage(), noTrunc)),
                Column.of("NODE", "Node", row -> node(row.task)),
                Column.of(
                        "DESIRED STATE",
                        "DesiredState",
                        row -> TableText.capitalize(row.task.getDesiredState().name())),
                Column.of("CURRENT STATE", "CurrentState", row -> state(row.task)),
                Column.of("ERROR", "Error", row -> new Abbreviated(error(row.task, noTrunc), error(row.task, true))),
                Column.of(
                        "PORTS",
                        "Ports",
                        row -> PortList.print(
                                row.task.getStatus().getPortStatus().getPortsList())));
        return Outcome.table(columns, rows(tasks), options);
    }

    private List<Row> rows(List<Task> tasks) {
        List<Row> rows = new ArrayList<>();
        Map<String, List<Task>> tasksBySlotName = tasks.stream().collect(Collectors.groupingBy(this::name));
        tasksBySlotName.keySet().stream().sorted(new NaturalOrder()).forEach(name -> {
            List<Task> slotTasks =
                    tasksBySlotName.get(name).stream().sorted(CURRENT_FIRST).toList();
            for (int i = 0; i < slotTasks.size(); i++) {
                rows.add(new Row(slotTasks.get(i), name, i > 0));
            }
        });
        return rows;
    }

    /** Returns the service name or ID, followed by the slot number or, for a global service, the node ID. */
    private String name(Task task) {
        return resolveNames ? TaskNames.of(task) : task.getServiceId() + "." + TaskNames.place(task);
    }

    private String node(Task task) {
        return resolveNames ? hostnames.getOrDefault(task.getNodeId(), task.getNodeId()) : task.getNodeId();
    }

    /** Returns text such as {@code Running about a minute ago}, with the age in lower case. */
    private String state(Task task) {
        String age = task.getStatus().hasTimestamp()
                ? " "
                        + HumanDurations.ago(task.getStatus().getTimestamp(), now)
                                .replaceFirst("^L", "l")
                                .replaceFirst("^A", "a")
                : "";
        return TableText.capitalize(task.getStatus().getState().name()) + age;
    }

    private String error(Task task, boolean noTrunc) {
        String error =
                CrashLoopStatus.describe(task, now).orElse(task.getStatus().getErr());
        if (error.isEmpty()) {
            error = task.getVolumeWarning();
        }
        if (error.isEmpty()) {
            return "";
        }
        return "\"" + (noTrunc ? error.replaceAll("\\s+", " ") : TableText.truncate(error, ERROR_WIDTH)) + "\"";
    }

    private static boolean hasDesiredState(Task task, String state) {
        // The filter value "shutdown" also matches tasks that are to be removed.
        return Tree.word(task.getDesiredState()).equals(state)
                || state.equals("shutdown") && task.getDesiredState().getNumber() > TaskState.SHUTDOWN_VALUE;
    }
}
