package org.skep.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.skep.protocol.Task;
import org.skep.rules.placement.PendingReason;

/**
 * The pending tasks, by group. A scheduling pass visits only the dirty groups: those with new tasks, and blocked groups
 * that may fit now.
 */
final class PendingTasks {

    private final Map<TaskGroup, PendingGroup> groups = new HashMap<>();
    private final Map<String, PendingGroup> groupByTaskId = new HashMap<>();
    private final Set<PendingGroup> dirty = new LinkedHashSet<>();
    /**
     * The blocked groups that are not pinned to a node. A group is blocked if no node can take its tasks. Pinned groups
     * are in {@link #blockedByNode}.
     */
    private final Set<PendingGroup> blocked = new LinkedHashSet<>();

    private final Map<String, Set<PendingGroup>> blockedByNode = new HashMap<>();
    /** Groups that wait for other services. */
    private final Set<PendingGroup> waitingForDependencies = new LinkedHashSet<>();

    void put(Task task) {
        TaskGroup group = TaskGroup.of(task);
        PendingGroup pending = groupByTaskId.get(task.getId());
        if (pending != null && !pending.groupKey().equals(group)) {
            remove(task.getId());
            pending = null;
        }
        if (pending == null) {
            pending = groups.computeIfAbsent(group, PendingGroup::new);
            groupByTaskId.put(task.getId(), pending);
        }
        if (pending.put(task)) {
            dirty.add(pending);
        }
    }

    void remove(String taskId) {
        PendingGroup pending = groupByTaskId.remove(taskId);
        if (pending != null) {
            pending.remove(taskId);
            if (pending.isEmpty()) {
                groups.remove(pending.groupKey());
                dirty.remove(pending);
                removeFromBlocked(pending);
            }
        }
    }

    /** Returns the dirty groups, pinned groups first, and marks them as clean. */
    List<PendingGroup> takeDirty() {
        List<PendingGroup> taken = new ArrayList<>(dirty);
        dirty.clear();
        taken.sort(Comparator.comparing(pending -> !pending.groupKey().isPinned()));
        return taken;
    }

    /** Records that no node can take the group's tasks. */
    void block(PendingGroup pending, PendingReason reason) {
        pending.block(reason, /* onDependencies= */ false);
        if (pending.groupKey().isPinned()) {
            blockedByNode
                    .computeIfAbsent(pending.groupKey().nodeId(), node -> new LinkedHashSet<>())
                    .add(pending);
        } else {
            blocked.add(pending);
        }
    }

    /** Records that the group waits for other services to meet their dependency conditions. */
    void blockOnDependencies(PendingGroup pending, String reason) {
        pending.block(PendingReason.of(reason), /* onDependencies= */ true);
        waitingForDependencies.add(pending);
    }

    private void removeFromBlocked(PendingGroup pending) {
        blocked.remove(pending);
        waitingForDependencies.remove(pending);
        blockedByNode.computeIfPresent(pending.groupKey().nodeId(), (node, pendingGroups) -> {
            pendingGroups.remove(pending);
            return pendingGroups.isEmpty() ? null : pendingGroups;
        });
    }

    /** Retries the matching blocked groups that are not pinned to a node. */
    void retry(Predicate<PendingGroup> filter) {
        retryAll(blocked.stream().filter(filter).toList());
    }

    /** Retries the blocked groups that are pinned to this node. */
    void retryOnNode(String nodeId) {
        retryAll(List.copyOf(blockedByNode.getOrDefault(nodeId, Set.of())));
    }

    /** Retries the groups that wait for other services. */
    void retryDependents() {
        retryAll(List.copyOf(waitingForDependencies));
    }

    private void retryAll(List<PendingGroup> pendingGroups) {
        for (PendingGroup pending : pendingGroups) {
            removeFromBlocked(pending);
            pending.unblock();
            dirty.add(pending);
        }
    }

    /** Discards the cached task requirements and retries all blocked groups. */
    void invalidateRequirements() {
        groups.values().forEach(PendingGroup::invalidateRequirements);
        retry(pending -> true);
        List.copyOf(blockedByNode.keySet()).forEach(this::retryOnNode);
    }
}
