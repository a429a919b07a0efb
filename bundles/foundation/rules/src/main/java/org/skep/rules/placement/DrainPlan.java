package org.skep.rules.placement;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Volume;
import org.skep.protocol.control.InterruptionPlan;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.HostPathState;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.Source;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.inventory.Drafts;

/** Drains a node in a copy of the state, with the drain's own checks, and assumes that images and programs work. */
public final class DrainPlan {
    private final Transaction state;
    private final String nodeId;
    private final ReplacementNodes check;
    private final StartConditions conditions;
    private final Optional<MountSearch> search;
    private final DrainRules rules;
    private final MoveInterruption interruption;
    private final LeftData leftData;
    private final Instant now = Instant.now();
    private final Map<String, List<Task>> unvisited;
    private final Map<String, String> effects = new TreeMap<>();
    private boolean lacksRoom;

    /** @param broker finds the sources of mounts; empty on a manager that may not be the leader */
    public DrainPlan(View view, Optional<NodeRequestBroker> broker, Node node, boolean moveVolumes) {
        state = Drafts.of(view);
        nodeId = node.getId();
        Node.Builder drained = node.toBuilder();
        drained.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN).setKeepVolumes(!moveVolumes);
        state.update(drained.build());
        search = broker.map(requests -> new MountSearch(
                requests,
                view.nodes().all(),
                Stream.concat(
                                view.tasks().onNode(nodeId).stream()
                                        .filter(ReplacementNodes::stays)
                                        .flatMap(task -> SourceCheck.names(view, task).stream()),
                                new DrainRules(view).keptVolumes(nodeId))
                        .collect(Collectors.toSet()),
                now));
        check = new ReplacementNodes(state, search);
        conditions = new StartConditions(state);
        rules = new DrainRules(state);
        // A failing task has no room between its attempts, but may take the room at any time.
        lacksRoom = view.services().all().stream()
                .filter(service -> ReplacementNodes.competesForRoom(service.getSpec()))
                .flatMap(service -> view.tasks().ofService(service.getId()).stream())
                .anyMatch(DrainPlan::isBetweenAttempts);
        unvisited = view.tasks().onNode(nodeId).stream()
                .filter(ReplacementNodes::stays)
                .collect(Collectors.groupingBy(Task::getServiceId));
        List<Volume> moving =
                movingVolumes(unvisited.values().stream().flatMap(List::stream).toList());
        interruption = new MoveInterruption(broker, node, moving);
        leftData = new LeftData(view, node, moving);
    }

    private List<Volume> movingVolumes(List<Task> tasks) {
        return tasks.stream()
                .filter(task -> rules.movesData(task, nodeId))
                .flatMap(task -> new VolumeUse(state).neededVolumes(task, nodeId).stream())
                .filter(volume -> !volume.hasHostPath())
                .toList();
    }

    /** Like {@link #run}, and also lists the data that stays on the node. */
    public InterruptionPlan withLeftData() {
        return InterruptionPlan.newBuilder()
                .addAllLines(run())
                .addAllLeftData(leftData.describe(this::hasFiles))
                .build();
    }

    private boolean hasFiles(String volume) {
        return search.filter(found -> found.state(volume, nodeId) == HostPathState.PATH_PRESENT)
                .isPresent();
    }

    /** Returns a line for each service that is interrupted or blocks the drain, sorted by name. */
    public List<String> run() {
        search.ifPresent(MountSearch::await);
        List<Service> services = unvisited.keySet().stream()
                .flatMap(id -> state.services().get(id).stream())
                .sorted(Comparator.comparing(Names::of))
                .toList();
        Map<String, List<Task>> unplaced = new HashMap<>();
        for (Service service : services) {
            reserveForFailingTasks(service);
            unplaced.put(
                    service.getId(),
                    unvisited.get(service.getId()).stream()
                            .filter(task -> !reserve(task, service))
                            .toList());
        }
        lacksRoom = lacksRoom || services.stream().anyMatch(service -> canLoseRoom(service, services));
        services.forEach(service -> visit(service, unplaced));
        return effects.entrySet().stream()
                .map(effect -> "service " + effect.getKey() + " " + effect.getValue())
                .toList();
    }

    /** A node on which the service's tasks keep failing has room between the attempts, but not for another replica. */
    private void reserveForFailingTasks(Service service) {
        state.tasks().ofService(service.getId()).stream()
                .filter(DrainPlan::isBetweenAttempts)
                .forEach(task -> reserve(task, service));
    }

    private static boolean isBetweenAttempts(Task task) {
        return VolumeUse.isActive(task)
                && !VolumeUse.isLive(task)
                && task.getCrashLoop().getFailures() > 0;
    }

    private boolean reserve(Task task, Service service) {
        ServiceSpec spec = SpecsInUse.revisionOf(task, service).getSpec();
        if (!moves(task, spec)) {
            return false;
        }
        boolean fits = check.reserveAmong(withoutDrainedNode(state.nodes().all()), task, spec)
                .isEmpty();
        lacksRoom |= !fits
                && ReplacementNodes.competesForRoom(spec)
                && !check.suitableNodes(spec).isEmpty();
        return fits;
    }

    /** Whether the other replacements leave too little room if they go to the nodes that the service could use. */
    private boolean canLoseRoom(Service service, List<Service> services) {
        List<Task> tasks = competingTasks(service);
        if (tasks.isEmpty() || check.suitableNodes(service.getSpec()).isEmpty()) {
            return false;
        }
        ReplacementNodes worstCase = new ReplacementNodes(state);
        // Without its node, a task with a volume is not bound to that node.
        List<Task> unassigned = List.of(tasks.get(0).toBuilder().clearNodeId().build());
        for (Service other :
                services.stream().sorted(Comparator.comparing(service::equals)).toList()) {
            for (Task task : competingTasks(other)) {
                List<Node> usable = withoutDrainedNode(worstCase.destinations(
                        unassigned, SpecsInUse.revisionOf(tasks.get(0), service).getSpec()));
                if (worstCase
                                .reserveAmong(
                                        usable,
                                        task,
                                        SpecsInUse.revisionOf(task, other).getSpec())
                                .isPresent()
                        && other.equals(service)) {
                    return true;
                }
            }
        }
        return false;
    }

    private List<Task> competingTasks(Service service) {
        return unvisited.get(service.getId()).stream()
                .filter(task -> moves(task, service.getSpec())
                        && ReplacementNodes.competesForRoom(
                                SpecsInUse.revisionOf(task, service).getSpec()))
                .toList();
    }

    private boolean moves(Task task, ServiceSpec spec) {
        return !spec.hasGlobal()
                && !rules.waitsForNode(task)
                && (!rules.needsVolume(task)
                        || rules.movesData(task, nodeId)
                                && rules.findMoveObstacle(task, nodeId, this::hasFiles)
                                        .isEmpty());
    }

    private List<Node> withoutDrainedNode(Collection<Node> nodes) {
        return nodes.stream().filter(node -> !node.getId().equals(nodeId)).toList();
    }

    private void visit(Service service, Map<String, List<Task>> unplaced) {
        List<Task> tasks = unvisited.remove(service.getId());
        if (tasks != null) {
            service.getSpec()
                    .getDependsOnList()
                    .forEach(dependency ->
                            state.services().named(dependency.getService()).ifPresent(other -> visit(other, unplaced)));
            List<Task> staying = unplaced.get(service.getId());
            List<Task> moving =
                    tasks.stream().filter(task -> !staying.contains(task)).toList();
            String effect = Stream.of(
                            drain(service, tasks, staying), unsearchedSources(moving), leftSources(state, moving))
                    .flatMap(Optional::stream)
                    .collect(Collectors.joining("; "));
            if (!effect.isEmpty()) {
                effects.put(Names.of(service), effect);
            }
        }
    }

    private Optional<String> unsearchedSources(List<Task> tasks) {
        return Optional.of(describeSources(state, tasks, source -> source.isPath() && !source.mayStartEmpty()))
                .filter(names -> search.isEmpty() && !names.isEmpty())
                .map("can move only to a node that has the source of "::concat);
    }

    /** Names the data that does not follow tasks that change their node. */
    public static Optional<String> leftSources(View view, List<Task> tasks) {
        Stream<String> anonymous = tasks.stream()
                .flatMap(task -> task.getStatus().getAnonymousVolumesList().stream())
                .filter(volume -> !volume.getRenewed() && !volume.getUnused())
                .map(volume -> "the anonymous volume at " + volume.getTarget());
        String local = describeSources(
                view, tasks, source -> source.kind().isLocal() && (source.isPath() || !source.isRequired()));
        return Optional.of(Stream.concat(Stream.of(local), anonymous)
                        .filter(names -> !names.isEmpty())
                        .distinct()
                        .collect(Collectors.joining(" and ")))
                .filter(sources -> !sources.isEmpty())
                .map(sources -> "leaves the data of " + sources + " on the node");
    }

    private static String boundData(View view, List<Task> tasks) {
        return describeSources(
                view, tasks, source -> source.isPath() && source.kind().isLocal());
    }

    private static String describeSources(View view, List<Task> tasks, Predicate<Source> filter) {
        return tasks.stream()
                .flatMap(task -> new Sources(view).of(task).stream())
                .filter(filter)
                .map(Source::toString)
                .distinct()
                .collect(Collectors.joining(" and "));
    }

    /** Returns why the nodes that could otherwise take a task lack a source of its mounts. */
    private Optional<String> findMissingSource(Service service, List<Task> unplaced) {
        return unplaced.stream()
                .filter(task -> service.getSpec().hasReplicated())
                .flatMap(task -> {
                    ServiceSpec spec = SpecsInUse.revisionOf(task, service).getSpec();
                    List<Task> unassigned =
                            List.of(task.toBuilder().clearNodeId().build());
                    List<Node> nodes = rules.movesData(task, nodeId)
                            ? check.suitableNodes(spec)
                            : check.destinations(unassigned, spec);
                    return check.explainSources(task, spec, withoutDrainedNode(nodes)).stream();
                })
                .findFirst();
    }

    private Optional<String> drain(Service service, List<Task> tasks, List<Task> unplaced) {
        ServiceSpec spec = service.getSpec();
        if (service.hasJobStatus()) {
            return Optional.of("is a running job, whose task stops and starts again");
        }
        if (spec.getTask().hasRestart()
                && spec.getTask().getRestart().getCondition() == RestartPolicy.RestartCondition.NONE) {
            return stop(tasks, "stops and is not restarted, because its restart condition is none");
        }
        if (tasks.stream().anyMatch(rules::waitsForNode)) {
            String data = boundData(state, tasks);
            return Optional.of("stops on the node, and waits there with its " + (data.isEmpty() ? "volume" : data));
        }
        Optional<String> obstacle = tasks.stream()
                .flatMap(task -> rules.findMoveObstacle(task, nodeId, this::hasFiles).stream())
                .findFirst()
                .or(() -> findMissingSource(service, unplaced)
                        .filter(any -> !state.nodes()
                                .get(nodeId)
                                .orElseThrow()
                                .getSpec()
                                .getKeepVolumes()));
        if (obstacle.isPresent()) {
            return blocks(obstacle.get());
        }
        if (unplaced.stream().anyMatch(task -> rules.movesData(task, nodeId))) {
            return blocks("no other node can take the task and its data");
        }
        if (spec.hasReplicated() && tasks.stream().anyMatch(rules::needsVolume)) {
            List<Volume> moving = movingVolumes(tasks);
            return conditions
                    .startObstacle(service, nodeId, now)
                    .filter(any -> unplaced.isEmpty())
                    .flatMap(DrainPlan::blocks)
                    .or(() -> stop(
                            conditions.unmetCondition(service, "", now).isPresent() ? tasks : unplaced,
                            moving.isEmpty()
                                    ? "stops on the node until its volume is available again"
                                    : interruption.describe(moving)));
        }
        if (unplaced.size() == tasks.size() && !runsElsewhere(service)) {
            return stop(tasks, "stops until the node returns, because no other node can run it");
        }
        return spec.hasReplicated() ? move(service, tasks, unplaced) : Optional.empty();
    }

    private Optional<String> move(Service service, List<Task> tasks, List<Task> unplaced) {
        ServiceSpec spec = service.getSpec();
        Optional<String> condition = conditions.unmetCondition(service, "", now);
        if (condition.isPresent()) {
            return conditions
                    .unmetCondition(service, nodeId, now)
                    .flatMap(DrainPlan::blocks)
                    .or(() -> stop(tasks, "can stop, because " + condition.get()));
        }
        if (!unplaced.isEmpty()) {
            return stop(
                    lacksRoom ? tasks : unplaced,
                    "loses " + unplaced.size()
                            + " of its tasks until the node returns, because no other node has room");
        }
        // The order in which the replacements take the room is not predictable.
        if (lacksRoom && ReplacementNodes.competesForRoom(spec)) {
            return stop(tasks, "can lose tasks, if other services take the remaining room first");
        }
        DrainTurn turn = DrainTurn.next(state, service, tasks, /* nodesSettled= */ true, now);
        return turn.obstacle()
                .flatMap(DrainPlan::blocks)
                .or(() -> Optional.of("stops until its replacement runs, because its update order is stop-first")
                        .filter(any -> turn.tasks().size() == tasks.size() && !runsElsewhere(service)))
                .filter(any -> !ServiceDefaults.startsFirst(spec.getUpdate(), spec));
    }

    private static Optional<String> blocks(String reason) {
        return Optional.of("can block the drain, because " + reason);
    }

    /** Makes the tasks pending in the copy, so that the start conditions of other services reflect that. */
    private Optional<String> stop(List<Task> tasks, String effect) {
        for (Task task : tasks) {
            state.update(task.toBuilder()
                    .clearNodeId()
                    .setDrainedNodeId(nodeId)
                    .setStatus(
                            TaskStatus.newBuilder().setState(TaskState.PENDING).setErr(effect))
                    .build());
        }
        return Optional.of(effect);
    }

    private boolean runsElsewhere(Service service) {
        return state.tasks().ofService(service.getId()).stream()
                .anyMatch(task -> VolumeUse.isActive(task)
                        && task.getStatus().getState() == TaskState.RUNNING
                        && !task.getNodeId().equals(nodeId)
                        && state.nodes()
                                .get(task.getNodeId())
                                .filter(other -> other.getStatus().getState() != NodeStatus.State.DOWN)
                                .isPresent());
    }
}
