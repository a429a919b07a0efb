package org.skep.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.control.LocalTasks;
import org.skep.control.Stacks;
import org.skep.control.status.Phase;
import org.skep.control.status.ServiceState;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;

/** Metrics for nodes, services and tasks. The tasks come from this manager's own copy of the state. */
record ClusterMetrics(List<Node> nodes, List<Service> services, LocalTasks tasks, Instant now) {

    /** The counts of a service's status, without the slots. */
    private record ServiceCounts(Service service, long total, long running, long done, Phase phase) {

        static ServiceCounts of(ServiceState status) {
            return new ServiceCounts(status.service(), status.total(), status.running(), status.done(), status.phase());
        }
    }

    void writeTo(OpenMetricsWriter writer) {
        writeNodes(writer);
        writeServices(writer);
        writeTasks(writer);
        writeScheduling(writer);
    }

    private void writeNodes(OpenMetricsWriter writer) {
        Map<List<String>, Long> countsByLabels = nodes.stream()
                .collect(Collectors.groupingBy(
                        node -> List.of(
                                node.hasManagerStatus() ? "manager" : "worker",
                                lowerCaseName(node.getStatus().getState()),
                                lowerCaseName(node.getSpec().getAvailability())),
                        Collectors.counting()));
        writer.gauge("skep_nodes", "Number of nodes, by role, state and availability.");
        countsByLabels.entrySet().stream()
                .sorted(Map.Entry.comparingByKey((a, b) -> a.toString().compareTo(b.toString())))
                .forEach(entry -> writer.value(
                        entry.getValue(),
                        "role",
                        entry.getKey().get(0),
                        "state",
                        entry.getKey().get(1),
                        "availability",
                        entry.getKey().get(2)));
    }

    private void writeServices(OpenMetricsWriter writer) {
        Map<String, Node> nodesById = nodes.stream().collect(Collectors.toMap(Node::getId, Function.identity()));
        List<ServiceCounts> statuses = services.stream()
                .map(service -> ServiceState.of(
                        service, tasks.ofService(service.getId()), id -> Optional.ofNullable(nodesById.get(id)), now))
                .map(ServiceCounts::of)
                .toList();
        writer.gauge(
                "skep_service_tasks_wanted",
                "Desired number of tasks of a service. For a job, the number of tasks that must complete.");
        statuses.forEach(status -> writer.value(status.total(), labels(status)));
        writer.gauge("skep_service_tasks_running", "Number of running tasks that match the service's current spec.");
        statuses.forEach(status -> writer.value(status.running(), labels(status)));
        writer.gauge(
                "skep_service_tasks_done",
                "Number of a service's tasks that have reached their desired state: running, or completed for a job.");
        statuses.forEach(status -> writer.value(status.done(), labels(status)));
        writer.gauge(
                "skep_service_stuck", "1 if the service is unlikely to converge without intervention, otherwise 0.");
        statuses.forEach(status -> writer.value(status.phase() == Phase.STUCK ? 1 : 0, labels(status)));
    }

    private static String[] labels(ServiceCounts status) {
        var annotations = status.service().getSpec().getAnnotations();
        return new String[] {
            "service", annotations.getName(), "stack", annotations.getLabelsOrDefault(Stacks.LABEL, ""),
        };
    }

    /** Also reports states that have no tasks, so that graphs have no gaps. */
    private void writeTasks(OpenMetricsWriter writer) {
        Map<TaskState, Long> countsByState = new TreeMap<>();
        Arrays.stream(TaskState.values())
                .filter(state -> state != TaskState.UNRECOGNIZED && state != TaskState.REMOVE)
                .forEach(state -> countsByState.put(state, 0L));
        tasks.all().forEach(task -> countsByState.merge(task.getStatus().getState(), 1L, Long::sum));
        writer.gauge("skep_tasks", "Number of tasks by state, including finished tasks.");
        countsByState.forEach((state, count) -> writer.value(count, "state", lowerCaseName(state)));
    }

    private void writeScheduling(OpenMetricsWriter writer) {
        LongSummaryStatistics waitMillis = tasks.all().stream()
                .filter(task -> task.getNodeId().isEmpty()
                        && task.getStatus().getState().getNumber() <= TaskState.PENDING_VALUE
                        && task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE)
                .map(task -> Duration.between(Times.instant(task.getMeta().getCreatedAt()), now))
                .mapToLong(Duration::toMillis)
                .summaryStatistics();
        writer.gauge("skep_scheduling_waiting_tasks", "Number of tasks that are waiting to be assigned to a node.")
                .value(waitMillis.getCount());
        writer.gauge(
                        "skep_scheduling_longest_wait_seconds",
                        "Age of the oldest task that is waiting to be assigned to a node.")
                .value(Math.max(0, waitMillis.getMax()) / 1000.0);
    }

    private static String lowerCaseName(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
