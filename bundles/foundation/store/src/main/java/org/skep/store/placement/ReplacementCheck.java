package org.skep.store.placement;

import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.placement.Outdated;
import org.skep.protocol.placement.PublishedPorts;
import org.skep.protocol.placement.SlotHealth;
import org.skep.store.SpecsInUse;
import org.skep.store.StartOrder;
import org.skep.store.View;
import org.skep.store.volume.DrainRules;
import org.skep.store.volume.VolumeUse;

/**
 * Decides whether a working task may stop: its replacement must have a node, by the scheduler's own filters, its start
 * conditions must hold, and the {@link ImagePreparation} must pass. An instance counts each replacement that it has accepted,
 * so use one instance for the tasks that stop together.
 */
public final class ReplacementCheck {

    private static final Comparator<Task> BY_AGE =
            Comparator.comparing(task -> Times.instant(task.getMeta().getCreatedAt()));

    private final View view;

    private final Map<String, PlacementNode> loadedNodes = new HashMap<>();

    public ReplacementCheck(View view) {

        this.view = view;
    }

    /** @param mayStop the tasks whose turn it is; empty with an empty obstacle while other tasks are starting */
    public record Turn(List<Task> mayStop, Optional<String> obstacle) {}

    /**
     * Selects the next tasks of a stop-first drain. Each unavailable slot uses up a part of the parallelism.
     *
     * @param nodesSettled whether a task that the scheduler has rejected is known to fit on no node
     */
    public Turn nextToDrain(Service service, List<Task> waiting, boolean nodesSettled, Instant now) {
        DrainRules rules = new DrainRules(view);
        Map<Long, List<Task>> slots = view.tasks().ofService(service.getId()).stream()
                .collect(Collectors.groupingBy(Task::getSlot, TreeMap::new, Collectors.toList()));
        waiting.forEach(task -> slots.remove(task.getSlot()));
        List<SlotHealth> unavailable = slots.values().stream()
                // A slot that has used up its restarts blocks only the drain that has moved the slot.
                .filter(slot -> slot.stream().anyMatch(VolumeUse::isActive)
                        || rules.isDrained(Collections.max(slot, BY_AGE).getDrainedNodeId()))
                .map(slot -> rules.slotHealth(now).of(service, slot))
                .filter(health -> health.state() != SlotHealth.State.HEALTHY)
                .toList();
        long parallelism =
                service.getSpec().hasUpdate() ? service.getSpec().getUpdate().getParallelism() : 1;
        long count = parallelism == 0 ? waiting.size() : parallelism - unavailable.size();
        String source = waiting.isEmpty() ? "" : waiting.get(0).getNodeId();
        boolean isMet = unmetCondition(service, "", now).isEmpty();
        if (count > 0
                && (isMet
                        || nodesSettled && unmetCondition(service, source, now).isEmpty())) {
            return new Turn(
                    waiting.stream()
                            .filter(task -> isMet || task.getNodeId().equals(source))
                            .limit(count)
                            .toList(),
                    Optional.empty());
        }
        return new Turn(
                List.of(),
                unavailable.stream()
                        .filter(health -> health.state() == SlotHealth.State.FAILED
                                || nodesSettled && health.state() == SlotHealth.State.UNSCHEDULABLE)
                        .map(SlotHealth::reason)
                        .findFirst()
                        .or(() -> startObstacle(service, source, now).filter(any -> nodesSettled)));
    }

    /** Returns a start condition that the replacement would wait for, unless the dependency is starting or connecting. */
    public Optional<String> startObstacle(Service service, String sourceNodeId, Instant now) {
        return unmetCondition(service, sourceNodeId, now)
                .filter(any -> view.nodes().all().stream()
                        .noneMatch(node -> node.getStatus().getState() == NodeStatus.State.UNKNOWN))
                .filter(any -> !new DrainRules(view).slotHealth(now).dependsOnStartingService(service));
    }

    /**
     * A drain does not wait for a dependency that the same drain has left without a node.
     *
     * @param sourceNodeId the node that the task leaves; empty to require all conditions
     */
    public Optional<String> unmetCondition(Service service, String sourceNodeId, Instant now) {
        Stream<Service> revisions = SpecsInUse.keepsOldTasks(service)
                ? view.tasks().ofService(service.getId()).stream()
                        .filter(ReplacementCheck::stays)
                        .map(task -> SpecsInUse.revisionOf(task, service))
                        .distinct()
                : Stream.of(service);
        return revisions
                .flatMap(revision -> new StartOrder(view).obstacleForReplacement(service, revision, now).stream())
                .findFirst()
                .filter(any -> !new DrainRules(view).isDrained(sourceNodeId)
                        || !new DrainRules(view).slotHealth(now).dependsOnServiceDrainedFrom(service, sourceNodeId))
                .map("the replacement "::concat);
    }

    /** Returns the nodes that could run such a task if they had no other tasks. */
    public List<Node> suitableNodes(ServiceSpec spec) {
        TaskRequirements required = TaskRequirements.of(replacement(Task.getDefaultInstance(), spec), view);
        return view.nodes().all().stream()
                .filter(node -> NodeFilter.isSuitable(withoutTasks(node), required))
                .toList();
    }

    /** Returns the nodes that could run the replacement of one of a service's tasks, once that task has stopped. */
    public List<Node> destinations(List<Task> tasks, ServiceSpec spec) {
        Map<String, Task> byNode =
                tasks.stream().collect(Collectors.toMap(Task::getNodeId, task -> task, (one, other) -> one));
        Task first = tasks.get(0);
        TaskRequirements required = TaskRequirements.of(replacement(first, spec), view);
        boolean isMovable = byNode.values().stream()
                .anyMatch(task -> requiredNode(replacement(task, spec), spec).isEmpty());
        return view.nodes().all().stream()
                .filter(node -> isMovable || byNode.containsKey(node.getId()))
                .filter(node -> accepts(node, byNode.getOrDefault(node.getId(), first), required))
                .toList();
    }

    static boolean competesForRoom(ServiceSpec spec) {
        return spec.getTask().getResources().getReservations().getSerializedSize() > 0
                || !PublishedPorts.onHost(spec.getEndpoint().getPortsList()).isEmpty();
    }

    /** Counts the replacement on a node that can run it, or returns why there is no such node. */
    public Optional<String> reserve(Task old, ServiceSpec spec) {
        return requiredNode(replacement(old, spec), spec)
                .map(node -> reserveOn(node, old, spec))
                .orElseGet(() -> reserveAmong(view.nodes().all(), old, spec));
    }

    /** Like {@link #reserve}, for a replacement that must use the given node. */
    public Optional<String> reserveOn(Node node, Task old, ServiceSpec spec) {
        return reserveAmong(List.of(node), old, spec).map(reason -> {
            TaskRequirements required = TaskRequirements.of(replacement(old, spec), view);
            PlacementNode info = info(node, required);
            return "node " + Names.of(node) + " cannot start the new task: "
                    + NodeFilter.findRejecting(info, required)
                            .filter(filter -> filter != NodeFilter.READY)
                            .map(filter ->
                                    filter.cause(info, required).orElseGet(() -> filter.explain(required, "that node")))
                            .orElse("the node takes no new tasks");
        });
    }

    Optional<String> reserveAmong(Collection<Node> nodes, Task old, ServiceSpec spec) {
        Task next = replacement(old, spec);
        TaskRequirements required = TaskRequirements.of(next, view);
        // The old task's node usually has room, and then the tasks of no other node are read.
        Optional<Node> found = nodes.stream()
                .sorted(Comparator.comparing(node -> !node.getId().equals(old.getNodeId())))
                .filter(node -> accepts(node, old, required))
                .findFirst();
        if (found.isEmpty()) {
            return Optional.of(new FilterRejections(
                            nodes.stream().map(node -> info(node, required)).toList(), required)
                    .explain());
        }
        if (dependsOnLoad(required)) {
            view.nodes().get(old.getNodeId()).filter(node -> stays(old)).ifPresent(node -> info(node, required)
                    .remove(old));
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

    /** With new constraints, a user sends a task away from its data on purpose, before {@code volume move}. */
    private Optional<Node> requiredNode(Task next, ServiceSpec spec) {
        return view.nodes()
                .get(next.getNodeId())
                .filter(node -> spec.hasGlobal()
                        || Outdated.meetsConstraints(node, next.getSpec())
                                && !new VolumeUse(view)
                                        .neededVolumes(next, node.getId())
                                        .isEmpty());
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
    private Task replacement(Task old, ServiceSpec spec) {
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
