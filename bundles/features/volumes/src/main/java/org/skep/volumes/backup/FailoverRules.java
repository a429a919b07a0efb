package org.skep.volumes.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.control.schedule.CronSchedule;
import org.skep.control.server.volume.BackupSchedules;
import org.skep.control.server.volume.RelocateSettings;
import org.skep.control.server.volume.SwarmBackupSchedules;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RecoveryPoints;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.RecoveryPoint;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.Dependents;
import org.skep.rules.NodeRules;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.ReplacementCheck;
import org.skep.rules.placement.Verdict;
import org.skep.rules.placement.VolumeReplacement;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.OldCopies;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** The rules of the policy {@code restore}, for the leader's decision and for the data table's prediction. */
record FailoverRules(View view, List<SwarmBackupSchedules> swarmSchedules) {
    /** Volumes that tasks require together, and the node with their data. */
    record Group(List<Volume> volumes, VolumeLocation source) {
        /** Returns the longest delay; empty if no volume has the policy. */
        Optional<Duration> delay() {
            return volumes.stream()
                    .filter(FailoverRules::hasPolicy)
                    .map(volume -> Times.duration(volume.getSpec().getRestoreAfter()))
                    .max(Comparator.naturalOrder());
        }

        /** Returns the unfinished tasks as their replacements would be. */
        List<Task> tasks(View view) {
            return volumes.stream()
                    .flatMap(volume -> new VolumeUse(view).tasks(volume).stream())
                    .filter(task -> VolumeUse.isActive(task) && Dependents.mayRun(task))
                    .distinct()
                    .map(task -> task.toBuilder().clearNodeId().clearStatus().build())
                    .toList();
        }
    }

    /** @param points by volume ID; all have the same time */
    record Plan(Map<String, RecoveryPoint> points) {
        Instant time() {
            return Times.instant(points.values().iterator().next().getTime());
        }
    }

    static boolean hasPolicy(Volume volume) {
        return volume.getSpec().getRelocate() == RelocatePolicy.RESTORE;
    }

    /** Returns empty unless exactly one node has the volume's data. */
    static Optional<Group> group(View view, Volume volume) {
        return Optional.of(VolumeLocations.current(volume))
                .filter(current -> current.size() == 1)
                .map(current -> new Group(
                        new VolumeUse(view)
                                .movingTogether(volume, current.get(0).getNodeId()),
                        current.get(0)));
    }

    /**
     * Predicts the result of a failure of the volume's node.
     *
     * @throws SkepException with the reason, if the tasks would wait
     */
    Plan predict(Volume volume, Instant now) {
        Group group = group(view, volume)
                .orElseThrow(
                        () -> obstacle("the data of volume " + Names.of(volume) + " is not on exactly one node", ""));
        Plan plan = plan(group, failureTime(group.source().getNodeId(), now));
        destinations(group, 1);
        return plan;
    }

    /** @param otherwise the time for a node that is up, or was removed */
    Instant failureTime(String nodeId, Instant otherwise) {
        return view.nodes()
                .get(nodeId)
                .map(Node::getStatus)
                .filter(status -> status.getState() == NodeStatus.State.DOWN && status.hasSince())
                .map(status -> Times.instant(status.getSince()))
                .orElse(otherwise);
    }

    /**
     * Selects the newest snapshots that are from one moment.
     *
     * @throws SkepException with the reason, if the group must not be restored
     */
    Plan plan(Group group, Instant failedAt) {
        group.volumes()
                .forEach(volume -> requireRestorable(volume, group.source().getNodeId()));
        Plan plan = points(group.volumes().get(0))
                .map(point -> new Plan(pointsOfRun(group, point.getRunId())))
                .filter(candidate ->
                        candidate.points().size() == group.volumes().size())
                .max(Comparator.comparing(Plan::time))
                .orElseThrow(
                        () -> obstacle(
                                group.volumes().size() == 1
                                        ? "the volume has no consistent snapshot yet"
                                        : "the volumes "
                                                + group.volumes().stream()
                                                        .map(Names::of)
                                                        .sorted()
                                                        .collect(Collectors.joining(", "))
                                                + " have no consistent snapshots from one moment yet",
                                group.volumes().size() == 1
                                        ? "wait for the next backup, or run \"volume backup\""
                                        : "give these volumes the same schedule and backup mode, and wait for the next backup, or run \"swarm backup\" with the schedule's target"));
        // The group has a common moment only as often as its rarest schedule is due.
        if (group.volumes().stream()
                .allMatch(volume -> schedules()
                        .all(volume)
                        .anyMatch(schedule -> failedAt.isAfter(expiry(plan.time(), schedule))))) {
            throw obstacle(
                    "the newest consistent snapshot, of " + plan.time().truncatedTo(ChronoUnit.SECONDS)
                            + ", is older than two intervals of the schedule",
                    "\"volume inspect\" shows the results of the backups");
        }
        return plan;
    }

    private void requireRestorable(Volume volume, String nodeId) {
        if (!VolumeLocations.isTracked(volume)) {
            throw obstacle(
                    "a task also requires " + VolumeLocations.describe(volume) + ", which Skep does not back up",
                    "use a named volume of the driver local");
        }
        if (VolumeLocations.policy(volume) == RelocatePolicy.WAIT || volume.hasPendingRestore()) {
            throw obstacle(
                    "volume " + Names.of(volume)
                            + (volume.hasPendingRestore() ? " waits for another restore" : " has the policy wait"),
                    "");
        }
        RelocateSettings.requireSchedule(volume, schedules());
        new VolumeUse(view)
                .findFixedUser(volume, nodeId)
                .map(service -> "service " + service + " also mounts volume " + Names.of(volume)
                        + ", and cannot follow the data")
                .or(() -> new DrainRules(view).findDataOutside(volume, nodeId, _ -> false))
                .ifPresent(reason -> {
                    throw obstacle(reason, "");
                });
    }

    private Map<String, RecoveryPoint> pointsOfRun(Group group, String runId) {
        Map<String, RecoveryPoint> found = new HashMap<>();
        group.volumes()
                .forEach(volume -> points(volume)
                        .filter(point -> point.getRunId().equals(runId))
                        .forEach(point -> found.put(volume.getId(), point)));
        return found;
    }

    /** The target of a manual backup may be a directory on the lost host, so only the targets of schedules count. */
    private Stream<RecoveryPoint> points(Volume volume) {
        return schedules()
                .all(volume)
                .flatMap(schedule -> RecoveryPoints.inTarget(volume, schedule.getTarget()).stream())
                .filter(point -> VolumeLocations.current(volume).stream()
                        .map(location -> location.getData().getMarker().getSeries())
                        .allMatch(series -> series.isEmpty() || series.equals(point.getSeries())));
    }

    /** With irregular intervals, a snapshot does not expire before the second due time. */
    private static Instant expiry(Instant saved, VolumeBackupPolicy policy) {
        CronSchedule schedule = CronSchedule.parse(policy.getSchedule(), policy.getTimezone());
        Instant first = schedule.next(saved);
        Instant second = schedule.next(first);
        return Collections.max(
                List.of(second, saved.plus(Duration.between(first, second).multipliedBy(2))));
    }

    /**
     * Returns nodes that can run the group's tasks, those with the fewest tasks first.
     *
     * @throws SkepException with the reason, if there is no such node
     */
    List<Node> destinations(Group group, int limit) {
        List<Task> tasks = group.tasks(view);
        List<Node> candidates = view.nodes().all().stream()
                .filter(node ->
                        VolumeNodes.isReady(node) && PlacementNode.isAvailable(node) && NodeRules.isHealthy(node))
                .filter(node -> group.volumes().stream()
                        .flatMap(volume -> VolumeLocations.find(volume, node.getId()).stream())
                        .allMatch(copy -> copy.getState() == VolumeLocation.State.INCOMPLETE
                                || copy.getState() != VolumeLocation.State.CURRENT && OldCopies.canRename(node)))
                .sorted(Comparator.comparingInt(
                                (Node node) -> view.tasks().onNode(node.getId()).size())
                        .thenComparing(Names::of))
                .toList();
        List<Node> usable = candidates.stream()
                .filter(node -> !evaluate(tasks, node).isBlocked())
                .limit(limit)
                .toList();
        if (usable.isEmpty()) {
            throw candidates.isEmpty()
                    ? obstacle("no other node is active and upgraded", "activate or join a node")
                    : obstacle(evaluate(tasks, candidates.get(0)).describe(), "");
        }
        return usable;
    }

    private Verdict evaluate(List<Task> tasks, Node node) {
        return ReplacementCheck.withoutRequests().evaluate(new VolumeReplacement(view, tasks, node), Instant.now());
    }

    private BackupSchedules schedules() {
        return new BackupSchedules(view, swarmSchedules);
    }

    private static SkepException obstacle(String reason, String hint) {
        return SkepException.state("RESTORE_BLOCKED", reason, hint);
    }
}
