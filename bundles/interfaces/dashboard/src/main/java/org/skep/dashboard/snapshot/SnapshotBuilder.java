package org.skep.dashboard.snapshot;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.LocalTasks;
import org.skep.control.ManagerSummary;
import org.skep.control.SwarmLifecycle;
import org.skep.control.status.ServiceState;
import org.skep.control.status.ServiceTasks;
import org.skep.protocol.CheckedUpdates;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.control.CapacityUsage;
import org.skep.protocol.control.Managers;
import org.skep.protocol.control.TaskCounts;

/** Builds cluster snapshots from the Control API. */
public final class SnapshotBuilder {

    private static final String SWARM_SECTION = "swarm";

    /** With more tasks, a snapshot has only the counts of each service, because every browser receives every task. */
    private static final int MAX_TASKS = 20_000;

    private final Control control;
    private final SwarmLifecycle swarm;
    private final InstantSource clock;

    public SnapshotBuilder(Control control, SwarmLifecycle swarm) {
        this(control, swarm, InstantSource.system());
    }

    SnapshotBuilder(Control control, SwarmLifecycle swarm, InstantSource clock) {
        this.control = control;
        this.swarm = swarm;
        this.clock = clock;
    }

    /**
     * @param previous the last snapshot; a section that cannot be read now is copied from that snapshot
     * @param onPartial if there is no leader, receives an early snapshot in which only the swarm section is updated,
     *     because reading the other sections waits for a leader
     */
    public ClusterSnapshot build(ClusterSnapshot previous, Consumer<ClusterSnapshot> onPartial) {
        Map<String, Object> state = readSwarmState();
        if (state.getOrDefault("leader", "").equals("")) {
            onPartial.accept(withSwarm(previous, state));
        }
        try {
            LocalTasks tasks = control.localTasks();
            boolean includeTasks = tasks.size() <= MAX_TASKS;
            Map<String, Object> stateWithCount = new HashMap<>(state);
            stateWithCount.put("omittedTasks", includeTasks ? 0 : tasks.size());
            return withSwarm(readObjects(previous, tasks, includeTasks), stateWithCount);
        } catch (SkepException e) {
            Map<String, Object> stateWithError = new HashMap<>(state);
            stateWithError.put("problem", e.line());
            return withSwarm(previous, stateWithError);
        }
    }

    /** Returns a snapshot with only the parts that require no leader. */
    public ClusterSnapshot swarmOnly() {
        return withSwarm(ClusterSnapshot.EMPTY, readSwarmState());
    }

    private static ClusterSnapshot withSwarm(ClusterSnapshot objects, Map<String, Object> state) {
        Map<String, Object> withProblems = new HashMap<>(state);
        withProblems.put("problems", Problems.of(objects.with(SWARM_SECTION, state)));
        return objects.with(SWARM_SECTION, withProblems);
    }

    /** Reads this node's swarm membership and the status of the managers. */
    private Map<String, Object> readSwarmState() {
        SwarmLifecycle.Status status = swarm.membership();
        Map<String, Object> state = new HashMap<>();
        state.put("state", status.state().name().toLowerCase(Locale.ROOT));
        state.put("self", status.nodeId());
        state.put("warning", status.warning());
        state.put("problem", "");
        try {
            Managers managers = control.clusters().managers();
            state.put("leader", managers.getLeader());
            state.put("managerSummary", ManagerSummary.of(managers));
            state.put("quorumLost", managers.getLostQuorum());
            // The number of managers that can fail without a loss of quorum.
            state.put("mayFail", managers.getMayFail());
            if (managers.hasCapacity()) {
                CapacityUsage usage = managers.getCapacity();
                state.put("capacity", Map.of("used", usage.getUsedBytes(), "limit", usage.getLimitBytes()));
            }
            state.put(
                    "managers",
                    managers.getManagersList().stream()
                            .map(manager -> Map.of(
                                    "id", manager.getNodeId(),
                                    "name", manager.getHostname(),
                                    "voter", manager.getVoter(),
                                    "reachable", manager.getReachable()))
                            .toList());
        } catch (SkepException e) {
            state.put("problem", e.line());
        }
        return state;
    }

    private ClusterSnapshot readObjects(ClusterSnapshot previous, LocalTasks tasks, boolean includeTasks) {
        List<Node> nodes = control.nodes().list();
        List<Service> services = control.services().list();
        List<Network> networks = control.networks().list();
        Map<String, Node> nodesById = nodes.stream().collect(Collectors.toMap(Node::getId, node -> node));
        Instant now = clock.instant();
        Map<String, Service> withCanaries = services.stream()
                .filter(CheckedUpdates::isUnpromoted)
                .collect(Collectors.toMap(Service::getId, service -> service));
        Predicate<Task> isCanary = task -> withCanaries.containsKey(task.getServiceId())
                && !PreStartSteps.isStep(task)
                && task.getSpecVersion()
                        .equals(withCanaries.get(task.getServiceId()).getSpecVersion());

        Map<String, Long> running = ServiceTasks.count(
                        services,
                        id -> tasks.ofService(id).stream()
                                .filter(task -> !PreStartSteps.isStep(task))
                                .toList(),
                        nodesById.values())
                .stream()
                .collect(Collectors.toMap(TaskCounts::getServiceId, TaskCounts::getRunning));
        Map<String, Object> serviceViews = new HashMap<>();
        Map<String, Object> taskViews = new HashMap<>();
        for (Service service : services) {
            ServiceState status = ServiceState.of(
                    service, tasks.ofService(service.getId()), id -> Optional.ofNullable(nodesById.get(id)), now);
            serviceViews.put(service.getId(), ServiceView.of(status, running.get(service.getId()), includeTasks));
            if (includeTasks) {
                status.slots()
                        .forEach(slot -> taskViews.put(
                                slot.task().getId(),
                                TaskView.of(slot.task(), Optional.of(slot), isCanary.test(slot.task()))));
            }
        }
        if (includeTasks) {
            // The remaining tasks are earlier tasks of a slot, or belong to services that were removed.
            tasks.all()
                    .forEach(task -> taskViews.computeIfAbsent(
                            task.getId(), id -> TaskView.of(task, Optional.empty(), isCanary.test(task))));
        }
        return previous.with("nodes", viewsById(nodes, Node::getId, NodeView::of))
                .with("services", serviceViews)
                .with("tasks", taskViews)
                .with("networks", viewsById(networks, Network::getId, NetworkView::of))
                .with("volumes", viewsById(control.volumes().list(), Volume::getId, VolumeView::of));
    }

    private static <T> Map<String, Object> viewsById(
            List<T> objects, Function<T, String> id, Function<T, Object> toView) {
        return objects.stream().collect(Collectors.toMap(id, toView));
    }
}
