package org.skep.docker.api.swarm;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.control.Control;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.JsonCache;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.json.TaskTree;
import org.skep.docker.json.Tree;
import org.skep.protocol.ContainerStatus;
import org.skep.protocol.Node;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.Outdated;

/** Handles {@code /tasks}. */
public record TaskEndpoints(Control control, ReadHandlers reads, JsonCache<Task> jsonCache) {

    private static final List<String> STATES = Arrays.stream(TaskState.values())
            .filter(state -> state != TaskState.UNRECOGNIZED)
            .map(Tree::word)
            .toList();

    public TaskEndpoints(Control control, ReadHandlers reads) {
        this(control, reads, new JsonCache<>());
    }

    public void register(ApiRouter routes) {
        routes.get("/tasks", reads.encoded(this::list)).get("/tasks/{}", reads.of(this::inspect));
    }

    private Object inspect(ApiCall call) {
        Task task = ArchivedTaskReference.parse(call.name())
                .orElseGet(() -> control.tasks().get(call.name()));
        return TaskTree.of(withContainerStatus(task));
    }

    private byte[] list(ApiCall call) {
        Filters filters =
                call.filters("id", "label", "name", "node", "service", "desired-state", "runtime", "_up-to-date");
        if (filters.values().isEmpty()) {
            // Refuse before the leader sorts and sends all tasks.
            reads.checkSize(control.localTasks().all());
        }
        Set<String> serviceIds = resolveIds(
                filters.get("service"),
                reference -> control.services().get(reference).getId());
        Set<String> nodeIds = resolveIds(
                filters.get("node"), reference -> control.nodes().get(reference).getId());
        Predicate<Task> upToDate = filters.get("_up-to-date").isEmpty() ? task -> false : upToDate();
        List<Task> tasks = tasks(serviceIds, nodeIds).stream()
                // Docker clients would count the task of a pre-start step as a replica.
                .filter(task -> !PreStartSteps.isStep(task))
                .filter(task -> filters.values().isEmpty()
                        || (serviceIds.isEmpty() || serviceIds.contains(task.getServiceId()))
                                && (nodeIds.isEmpty() || nodeIds.contains(task.getNodeId()))
                                && filters.matchesPrefix("id", task.getId())
                                && filters.matchesPrefix("name", TaskNames.full(task))
                                && filters.matchesLabels(
                                        "label", task.getServiceAnnotations().getLabelsMap())
                                && filters.matchesKeyword("desired-state", STATES, Tree.word(task.getDesiredState()))
                                && filters.matchesKeyword("runtime", List.of("container", "plugin"), "container")
                                && filters.matchesFlag("_up-to-date", upToDate.test(task)))
                .toList();
        return reads.reserveFor(
                tasks,
                () -> jsonCache.encodeList(tasks, TaskTree.sharing().compose(TaskEndpoints::withContainerStatus)));
    }

    /** Swarm visualizers read the container ID of every assigned task, so the field must exist even if it is empty. */
    private static Task withContainerStatus(Task task) {
        boolean assigned = task.getStatus().getState().getNumber() >= TaskState.ASSIGNED_VALUE;
        if (!assigned || task.getStatus().hasContainer()) {
            return task;
        }
        Task.Builder builder = task.toBuilder();
        builder.getStatusBuilder().setContainer(ContainerStatus.getDefaultInstance());
        return builder.build();
    }

    /**
     * Returns the candidate tasks, which the caller still filters. Uses an index if the filter names a single service
     * or node.
     */
    private List<Task> tasks(Set<String> serviceIds, Set<String> nodeIds) {
        if (serviceIds.size() == 1) {
            return control.tasks().ofService(serviceIds.iterator().next());
        }
        return nodeIds.size() == 1
                ? control.tasks().onNode(nodeIds.iterator().next())
                : control.tasks().list();
    }

    /** @throws org.skep.api.SkepException {@code NOT_FOUND} if a reference matches no object */
    private static Set<String> resolveIds(List<String> references, Function<String, String> find) {
        return references.stream().map(find).collect(Collectors.toSet());
    }

    /** A rollback keeps the old tasks, whose specification has an earlier version. Clients wait for those tasks too. */
    private Predicate<Task> upToDate() {
        Map<String, Service> services =
                control.services().list().stream().collect(Collectors.toMap(Service::getId, service -> service));
        Map<String, Node> nodes = control.nodes().list().stream().collect(Collectors.toMap(Node::getId, node -> node));
        return task -> services.containsKey(task.getServiceId())
                && !CheckedUpdates.isUnpromoted(services.get(task.getServiceId()))
                && !Outdated.test(task, services.get(task.getServiceId()), id -> Optional.ofNullable(nodes.get(id)));
    }
}
