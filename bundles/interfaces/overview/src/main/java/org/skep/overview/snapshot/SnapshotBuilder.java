package org.skep.overview.snapshot;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.LocalTasks;
import org.skep.control.ManagerSummary;
import org.skep.control.SwarmLifecycle;
import org.skep.protocol.control.CapacityUsage;
import org.skep.protocol.control.Managers;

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
     * @param previous the last snapshot; its objects are used if the current objects cannot be read
     * @param onPartial if there is no leader, receives an early snapshot in which only the swarm section is updated,
     *     because reading the other sections waits for a leader
     */
    public ClusterSnapshot build(ClusterSnapshot previous, Consumer<ClusterSnapshot> onPartial) {
        Map<String, Object> state = readSwarmState();
        if (state.getOrDefault("leader", "").equals("")) {
            onPartial.accept(withSwarm(previous, state));
        }
        try {
            Instant now = clock.instant();
            LocalTasks tasks = control.localTasks();
            boolean includeTasks = tasks.size() <= MAX_TASKS;
            Map<String, Object> stateWithCount = new HashMap<>(state);
            stateWithCount.put("omittedTasks", includeTasks ? 0 : tasks.size());
            ClusterSnapshot objects = new ObjectViews(control, tasks, now).read(includeTasks);
            return withSwarm(objects.with("read", Map.of("time", now.toEpochMilli())), stateWithCount);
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
        List<Map<String, Object>> problems = Problems.of(objects.with(SWARM_SECTION, state));
        Map<String, Object> swarm = new HashMap<>(state);
        swarm.put("problems", problems);
        Optional<Status> outage = findOutage(SnapshotObject.of("", state));
        swarm.put("outdated", outage.isPresent());
        swarm.put(
                "status",
                outage.orElseGet(() -> problems.isEmpty()
                                ? new Status(Status.Kind.GOOD, "The swarm is healthy")
                                : new Status(Status.Kind.BAD, Problems.headline(problems.size())))
                        .toJson());
        return objects.with(SWARM_SECTION, swarm);
    }

    /** Returns why this node cannot read the current objects. */
    private static Optional<Status> findOutage(SnapshotObject swarm) {
        List<String> managers = List.of(swarm.text("managerSummary"));
        if (swarm.text("quorumLost").equals("true")) {
            return Optional.of(new Status(
                    Status.Kind.BAD, "The quorum is lost", managers, "start the other managers, or run \"doctor\""));
        }
        if (swarm.values().containsKey("leader") && swarm.text("leader").isEmpty()) {
            return Optional.of(new Status(Status.Kind.BAD, "The swarm has no leader", managers, ""));
        }
        return Optional.of(swarm.text("problem"))
                .filter(problem -> !problem.isEmpty())
                .map(problem -> new Status(Status.Kind.BAD, "Cannot read the swarm", List.of(problem), ""));
    }

    /** Reads this node's swarm membership and the status of the managers. */
    private Map<String, Object> readSwarmState() {
        SwarmLifecycle.Status status = swarm.membership();
        Map<String, Object> state = new HashMap<>();
        state.put("self", status.nodeId());
        state.put("warning", status.warning());
        state.put("problem", "");
        try {
            Managers managers = control.clusters().managers();
            state.put("leader", managers.getLeader());
            state.put("managerSummary", ManagerSummary.of(managers));
            state.put("quorumLost", managers.getLostQuorum());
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
}
