package org.skep.rules.placement;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.VolumeLocations;
import org.skep.rules.Outdated;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.DataNode;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.RecoveryAdvice;
import org.skep.rules.volume.SourceGroup;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/**
 * The part of a {@link ReplacementCheck} that finds nodes, with the scheduler's own filters. An instance counts each
 * replacement that it has accepted, so use one instance for the tasks that stop together.
 */
final class ReplacementNodes {

    private final View view;
    private final Optional<MountSearch> search;
    private final Map<String, PlacementNode> loadedNodes = new HashMap<>();

    ReplacementNodes(View view) {
        this(view, Optional.empty());
    }

    /** @param search empty to assume that each node has the sources of all mounts */
    ReplacementNodes(View view, Optional<MountSearch> search) {
        this.view = view;
        this.search = search;
    }

    /** Returns the nodes that could run such a task if they had no other tasks. */
    List<Node> suitableNodes(ServiceSpec spec) {
        TaskRequirements required = TaskRequirements.of(replacement(Task.getDefaultInstance(), spec), view);
        return view.nodes().all().stream()
                .filter(node -> NodeFilter.isSuitable(withoutTasks(node), required))
                .toList();
    }

    /** Returns the nodes that could run the replacement of one of a service's tasks, once that task has stopped. */
    List<Node> destinations(List<Task> tasks, ServiceSpec spec) {
        Map<String, Task> byNode =
                tasks.stream().collect(Collectors.toMap(Task::getNodeId, task -> task, (one, other) -> one));
        Task first = tasks.get(0);
        TaskRequirements required = TaskRequirements.of(replacement(first, spec), view);
        Set<Optional<Node>> requiredNodes =
                byNode.values().stream().map(task -> requiredNode(task, spec)).collect(Collectors.toSet());
        return view.nodes().all().stream()
                .filter(node -> requiredNodes.contains(Optional.empty()) || requiredNodes.contains(Optional.of(node)))
                .filter(node -> accepts(node, byNode.getOrDefault(node.getId(), first), required))
                .toList();
    }

    /** Returns the nodes that lack a source of the replacement, by ID. */
    Map<String, SourceCheck.Problem> findMissingSources(Task old, ServiceSpec spec, Collection<Node> nodes) {
        return search.map(found -> new SourceCheck(view, found, replacement(old, spec))
                        .findProblems(nodes.stream().map(Node::getId).toList()))
                .orElse(Map.of());
    }

    /** Returns why none of the nodes has the sources of the replacement's mounts. */
    Optional<String> explainSources(Task old, ServiceSpec spec, List<Node> nodes) {
        return Optional.of(findMissingSources(old, spec, nodes).values())
                .filter(problems -> !nodes.isEmpty() && problems.size() == nodes.size())
                .map(problems -> new SourceCheck(view, search.orElseThrow(), replacement(old, spec)).explain(problems));
    }

    static boolean competesForRoom(ServiceSpec spec) {
        return spec.getTask().getResources().getReservations().getSerializedSize() > 0
                || !PublishedPorts.onHost(spec.getEndpoint().getPortsList()).isEmpty();
    }

    /** Counts the replacement on a node that can run it, or returns why there is no such node. */
    Optional<String> reserve(Task old, ServiceSpec spec) {
        return requiredNode(old, spec)
                .map(node -> reserveOn(node, old, spec))
                .orElseGet(() -> reserveAmong(view.nodes().all(), old, spec));
    }

    /** Like {@link #reserve}, for a replacement that must use the given node. */
    Optional<String> reserveOn(Node node, Task old, ServiceSpec spec) {
        return explainSources(old, spec, List.of(node))
                .or(() -> reserveAmong(List.of(node), old, spec).map(reason -> {
                    TaskRequirements required = TaskRequirements.of(replacement(old, spec), view);
                    PlacementNode info = info(node, required);
                    return "node " + Names.of(node) + " cannot start the new task: "
                            + NodeFilter.findRejecting(info, required)
                                    .filter(filter -> filter != NodeFilter.READY)
                                    .map(filter -> filter.cause(info, required)
                                            .orElseGet(() -> filter.explain(required, "that node")))
                                    .orElse("the node takes no new tasks");
                }));
    }

    Optional<String> reserveAmong(Collection<Node> nodes, Task old, ServiceSpec spec) {
        Task next = replacement(old, spec);
        TaskRequirements required = TaskRequirements.of(next, view);
        // The old task's node usually has room, and then the tasks of no other node are read.
        Optional<Node> found = nodes.stream()
                .sorted(Comparator.comparing(node -> !node.getId().equals(old.getNodeId())))
                .filter(node -> accepts(node, old, required)
                        && findMissingSources(old, spec, List.of(node)).isEmpty())
                .findFirst();
        if (found.isEmpty()) {
            return explainSources(
                            old,
                            spec,
                            nodes.stream()
                                    .filter(node -> accepts(node, old, required))
                                    .toList())
                    .or(() -> Optional.of(new FilterRejections(
                                    nodes.stream()
                                            .map(node -> info(node, required))
                                            .toList(),
                                    required)
                            .explain()));
        }
        if (dependsOnLoad(required)) {
            view.nodes()
                    .get(old.getNodeId())
                    .filter(node -> stays(old))
                    .ifPresent(node -> info(node, required).remove(old));
            PlacementNode destination = info(found.get(), required);
            destination.add(next.toBuilder()
                    .setNodeId(found.get().getId())
                    .setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING))
                    .clearAssignedGenericResources()
                    .addAllAssignedGenericResources(destination.chooseGenericResources(
                            required.reservations().getGenericList()))
                    .build());
        }
        return Optional.empty();
    }

    /** With new constraints, a user sends a task away from its data on purpose, before the data moves. */
    Optional<Node> requiredNode(Task old, ServiceSpec spec) {
        if (spec.hasGlobal()) {
            return view.nodes().get(old.getNodeId());
        }
        return new SourceGroup(view).findNode(replacement(old, spec)) instanceof DataNode.Recorded recorded
                ? recorded.locations().stream()
                        .flatMap(location -> view.nodes().get(location.getNodeId()).stream())
                        .filter(node -> Outdated.meetsConstraints(node, spec.getTask()))
                        .findFirst()
                : Optional.empty();
    }

    /** Returns why the replacement cannot stay with a source that the old task uses. */
    Optional<String> explainSeparation(Task old, ServiceSpec spec) {
        return view.nodes()
                .get(old.getNodeId())
                .filter(node -> !Outdated.meetsConstraints(node, spec.getTask()))
                .flatMap(node -> new VolumeUse(view)
                        .neededVolumes(replacement(old, spec), node.getId()).stream()
                                .findFirst()
                                .map(volume -> "the constraints exclude node " + Names.of(node)
                                        + ", which has the data of " + VolumeLocations.describe(volume)
                                        + "; first update only the service's constraints, and "
                                        + new RecoveryAdvice(volume)
                                                .move()
                                                .orElse("choose its data with \"volume update\"")));
    }

    private boolean accepts(Node node, Task old, TaskRequirements required) {
        PlacementNode info = info(node, required);
        List<Task> freed = dependsOnLoad(required) && node.getId().equals(old.getNodeId()) && stays(old)
                ? List.of(old)
                : List.of();
        freed.forEach(info::remove);
        boolean fits = NodeFilter.acceptsIfAvailable(info, required);
        freed.forEach(info::add);
        return fits && (PlacementNode.isAvailable(info.node()) || new DrainRules(view).mayStart(old, node.getId()));
    }

    private static boolean dependsOnLoad(TaskRequirements required) {
        return required.maxReplicas() > 0
                || !required.hostPorts().isEmpty()
                || required.reservations().getSerializedSize() > 0;
    }

    private PlacementNode info(Node node, TaskRequirements required) {
        return !dependsOnLoad(required)
                ? withoutTasks(node)
                : loadedNodes.computeIfAbsent(node.getId(), id -> {
                    PlacementNode info = withoutTasks(node);
                    view.tasks().onNode(id).stream()
                            // The tasks of a removed service are about to stop.
                            .filter(task -> task.getServiceId().isEmpty()
                                    || view.services().get(task.getServiceId()).isPresent())
                            .flatMap(task -> stays(task) ? Stream.of(task) : keptForReplacement(task).stream())
                            .map(task -> task.getServiceId().equals(required.serviceId()) ? task : afterUpdate(task))
                            .forEach(info::add);
                    return info;
                });
    }

    /** The room of a task that is stopping belongs to its replacement, until the replacement has a node. */
    private Optional<Task> keptForReplacement(Task old) {
        return view.tasks().inSlot(old.getServiceId(), old.getSlot()).stream()
                .filter(next -> VolumeUse.isActive(next) && next.getStatus().getStateValue() < TaskState.ASSIGNED_VALUE)
                .filter(next ->
                        VolumeUse.isLive(old) || next.getStatus().getWaitsFor().equals(old.getId()))
                .findFirst()
                .map(next -> old.toBuilder()
                        .setDesiredState(TaskState.RUNNING)
                        .setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING))
                        .build());
    }

    static boolean stays(Task task) {
        return VolumeUse.isActive(task) && VolumeUse.isLive(task);
    }

    /** One deploy may pass resources or a port from one service to another, so only what a task keeps counts. */
    private Task afterUpdate(Task task) {
        return view.services()
                .get(task.getServiceId())
                .filter(service -> service.getUpdateStatus().getState() == UpdateStatus.UpdateState.UPDATING
                        && !SpecsInUse.keepsOldTasks(service))
                .map(service -> replacement(task, service.getSpec()))
                .orElse(task);
    }

    /** After an election, a node's state is unknown until the node has connected. */
    private static PlacementNode withoutTasks(Node node) {
        PlacementNode info = new PlacementNode(node.getId());
        info.setNode(
                node.getStatus().getState() == NodeStatus.State.UNKNOWN
                        ? node.toBuilder()
                                .setStatus(node.getStatus().toBuilder().setState(NodeStatus.State.READY))
                                .build()
                        : node);
        return info;
    }

    /** Returns the task as the allocator would pass its replacement to the scheduler. */
    Task replacement(Task old, ServiceSpec spec) {
        if (PreStartSteps.isStep(old)) {
            return old;
        }
        Task.Builder next = old.toBuilder().setSpec(spec.getTask()).clearNetworks();
        next.getEndpointBuilder().clearPorts().addAllPorts(spec.getEndpoint().getPortsList());
        if (spec.getTask().hasLogDriver()) {
            next.setLogDriver(spec.getTask().getLogDriver());
        }
        old.getNetworksList().stream()
                .filter(attached -> attached.getNetwork().getSpec().getIngress())
                .forEach(next::addNetworks);
        spec.getTask().getNetworksList().stream()
                .flatMap(attached -> view.networks().get(attached.getTarget()).stream())
                .filter(Network::hasDriverState)
                .forEach(network -> next.addNetworksBuilder().setNetwork(network));
        return next.build();
    }
}
