package org.skep.overview.snapshot;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.control.Control;
import org.skep.control.LocalTasks;
import org.skep.control.Stacks;
import org.skep.control.status.DrainState;
import org.skep.control.status.ServiceState;
import org.skep.control.status.ServiceTasks;
import org.skep.control.status.SlotStatus;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Version;
import org.skep.protocol.Volume;
import org.skep.protocol.control.TaskCounts;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.SlotHealth;

/** Reads the objects of the swarm once, and converts them to the sections of a snapshot. */
final class ObjectViews {

    private final Control control;
    private final LocalTasks tasks;
    private final Instant now;
    private final Map<String, Node> nodes;
    private final List<Service> services;

    ObjectViews(Control control, LocalTasks tasks, Instant now) {
        this.control = control;
        this.tasks = tasks;
        this.now = now;
        nodes = control.nodes().list().stream().collect(Collectors.toMap(Node::getId, node -> node));
        services = control.services().list();
    }

    ClusterSnapshot read(boolean includeTasks) {
        Map<String, TaskCounts> counts = ServiceTasks.count(services, this::replicas, nodes.values()).stream()
                .collect(Collectors.toMap(TaskCounts::getServiceId, count -> count));
        Map<String, Object> serviceViews = new HashMap<>();
        Map<String, Status> stacks = new HashMap<>();
        List<ServiceState> states = new ArrayList<>();
        for (Service service : services) {
            ServiceState state = ServiceState.of(
                    service, tasks.ofService(service.getId()), id -> Optional.ofNullable(nodes.get(id)), now);
            Status status = new ServiceStatusRules(state, now).status();
            if (includeTasks) {
                states.add(state);
            }
            serviceViews.put(service.getId(), ServiceView.of(state, status, counts.get(service.getId())));
            // A stack has the worst status of its services.
            stacks.merge(
                    Stacks.nameOf(service.getSpec().getAnnotations()),
                    new Status(status.kind(), status.label()),
                    BinaryOperator.minBy(Comparator.comparing(Status::kind)));
        }
        List<Network> networks = control.networks().list();
        networks.forEach(network -> stacks.putIfAbsent(
                Stacks.nameOf(network.getSpec().getAnnotations()), new Status(Status.Kind.IDLE, "No services")));
        stacks.remove("");
        return new ClusterSnapshot(Map.of(
                "nodes", nodeViews(),
                "services", serviceViews,
                "stacks",
                        views(
                                stacks.keySet(),
                                name -> name,
                                name -> Map.of(
                                        "name", name, "status", stacks.get(name).toJson())),
                "tasks", includeTasks ? taskViews(states) : Map.of(),
                "networks", views(networks, Network::getId, NetworkView::of),
                "volumes", views(control.volumes().list(), Volume::getId, VolumeView::of)));
    }

    private Collection<Task> replicas(String serviceId) {
        return tasks.ofService(serviceId).stream()
                .filter(task -> !PreStartSteps.isStep(task))
                .toList();
    }

    private Map<String, Object> nodeViews() {
        Map<String, List<Task>> tasksByNode = tasks.all().stream().collect(Collectors.groupingBy(Task::getNodeId));
        // A user who is limited to stacks cannot see whether other tasks remain on a node.
        Optional<List<Volume>> volumes = nodes.values().stream()
                                .anyMatch(node -> node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN)
                        && !control.scope().isLimited()
                ? Optional.of(control.volumes().listWithHostPaths())
                : Optional.empty();
        return views(nodes.values(), Node::getId, node -> {
            List<Task> onNode = tasksByNode.getOrDefault(node.getId(), List.of());
            Status status = new NodeStatusRules(
                            node,
                            () -> volumes.map(all -> DrainState.of(node, onNode, all, () -> replacements(onNode))))
                    .status();
            long running = onNode.stream()
                    .filter(task -> TaskView.isDesired(task) && task.getStatus().getState() == TaskState.RUNNING)
                    .count();
            return NodeView.of(node, status, running);
        });
    }

    /** A service that has changed since its task left the node is no longer part of the drain. */
    private List<SlotHealth> replacements(List<Task> onNode) {
        Map<String, Version> versions =
                services.stream().collect(Collectors.toMap(Service::getId, Service::getSpecVersion));
        List<Task> drained = onNode.stream()
                .filter(task -> task.getSpecVersion().equals(versions.get(task.getServiceId())))
                .toList();
        return DrainState.unhealthySlots(drained, services, this::replicas, now);
    }

    private Map<String, Object> taskViews(List<ServiceState> states) {
        Map<String, SlotStatus> slots = new HashMap<>();
        states.forEach(
                state -> state.slots().forEach(slot -> slots.put(slot.task().getId(), slot)));
        Map<String, Version> canaries = services.stream()
                .filter(CheckedUpdates::isUnpromoted)
                .collect(Collectors.toMap(Service::getId, Service::getSpecVersion));
        return views(tasks.all(), Task::getId, task -> {
            Node node = nodes.get(task.getNodeId());
            return TaskView.of(
                    task,
                    Optional.ofNullable(slots.get(task.getId())),
                    !PreStartSteps.isStep(task) && task.getSpecVersion().equals(canaries.get(task.getServiceId())),
                    node != null && node.getStatus().getState() == NodeStatus.State.READY);
        });
    }

    private static <T> Map<String, Object> views(
            Collection<T> objects, Function<T, String> id, Function<T, Object> toView) {
        return objects.stream().collect(Collectors.toMap(id, toView));
    }
}
