package org.skep.scheduler.index;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus.Reason;
import org.skep.protocol.Times;
import org.skep.rules.ConstraintRejection;
import org.skep.rules.placement.SpecKey;
import org.skep.store.View;

/**
 * Counts recent task failures by spec version and node. A node is faulty for a spec after five failures in five
 * minutes.
 */
public final class RecentFailures {

    private static final Duration FAILURE_WINDOW = Duration.ofMinutes(5);
    private static final int FAULTY_THRESHOLD = 5;

    private final Map<SpecKey, Map<String, Integer>> counts = new HashMap<>();
    private final PriorityQueue<Failure> oldestFirst = new PriorityQueue<>(Comparator.comparing(Failure::time));

    /** The time of the last failed pull, by spec and node ID. */
    private final Map<SpecKey, Map<String, Instant>> failedPulls = new HashMap<>();

    private record Failure(SpecKey key, String nodeId, Instant time) {}

    public static RecentFailures of(View view, Instant now) {
        RecentFailures failures = new RecentFailures();
        view.tasks().all().forEach(task -> failures.recordIfFailed(null, task));
        failures.expire(now);
        return failures;
    }

    /** Records the task's failure, unless it had already failed before this change. */
    public void recordIfFailed(Task before, Task after) {
        if (countsAgainstNode(after) && (before == null || !countsAgainstNode(before))) {
            SpecKey key = SpecKey.of(after);
            Instant time = Times.instant(after.getStatus().getAppliedAt());
            oldestFirst.add(new Failure(key, after.getNodeId(), time));
            counts.computeIfAbsent(key, k -> new HashMap<>()).merge(after.getNodeId(), 1, Integer::sum);
            if (after.getStatus().getReason() == Reason.IMAGE_UNAVAILABLE) {
                failedPulls
                        .computeIfAbsent(key, k -> new HashMap<>())
                        .merge(after.getNodeId(), time, (one, other) -> one.isAfter(other) ? one : other);
            }
        }
    }

    /**
     * Returns whether the task's failure counts against the task's node. Global tasks do not count, because a global
     * task has no choice of node. Neither do tasks that ended because the host or engine stopped, or that the
     * constraint enforcer rejected.
     */
    private static boolean countsAgainstNode(Task task) {
        TaskState state = task.getStatus().getState();
        boolean hasSlot = task.getSlot() != 0;
        boolean failed = state == TaskState.FAILED || state == TaskState.REJECTED;
        return hasSlot && failed && !task.getStatus().getDisrupted() && !ConstraintRejection.test(task);
    }

    /** Returns the IDs of the nodes that recently failed to pull the image of this spec. */
    public Set<String> nodesWithFailedPull(SpecKey key) {
        return Set.copyOf(failedPulls.getOrDefault(key, Map.of()).keySet());
    }

    /** Discards the failures that are older than the window. */
    public void expire(Instant now) {
        Instant cutoff = now.minus(FAILURE_WINDOW);
        while (!oldestFirst.isEmpty() && oldestFirst.peek().time().isBefore(cutoff)) {
            Failure old = oldestFirst.poll();
            counts.computeIfPresent(old.key(), (key, nodes) -> {
                nodes.computeIfPresent(old.nodeId(), (node, count) -> count == 1 ? null : count - 1);
                return nodes.isEmpty() ? null : nodes;
            });
            failedPulls.computeIfPresent(old.key(), (key, nodes) -> {
                nodes.remove(old.nodeId(), old.time());
                return nodes.isEmpty() ? null : nodes;
            });
        }
    }

    /** Returns the failure count of each node to avoid for this spec, by node ID. */
    public Map<String, Integer> faultyNodes(SpecKey key) {
        Map<String, Integer> nodes = counts.get(key);
        if (nodes == null) {
            return Map.of();
        }
        Map<String, Integer> faultyNodes = new HashMap<>(nodes);
        faultyNodes.values().removeIf(count -> count < FAULTY_THRESHOLD);
        return faultyNodes;
    }
}
