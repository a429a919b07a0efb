package org.skep.scheduler.index;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.api.scheduling.PlacementStrategy;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.placement.NodeRequirements;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.TaskRequirements;
import org.skep.scheduler.strategy.StrategyAdapter;
import org.skep.scheduler.strategy.StrategyException;
import org.skep.store.View;

/** All nodes and their assigned tasks, updated incrementally. */
public final class NodeIndex {

    /** Enough for the distinct node requirements that a swarm's services typically have at one time. */
    private static final int MAX_POOLS = 32;

    private final Map<String, PlacementNode> nodes = new HashMap<>();
    private final Map<String, Task> assignedTasks = new HashMap<>();
    private final Map<PoolKey, NodePool> pools = new LinkedHashMap<>(16, 0.75f, true);

    private record PoolKey(NodeRequirements nodeRequirements, StrategyAdapter adapter) {}

    public static NodeIndex of(View view) {
        NodeIndex index = new NodeIndex();
        view.nodes().all().forEach(index::put);
        view.tasks().all().forEach(index::put);
        return index;
    }

    public Collection<PlacementNode> all() {
        return nodes.values().stream().filter(PlacementNode::isKnown).toList();
    }

    public Optional<PlacementNode> get(String nodeId) {
        return Optional.ofNullable(nodes.get(nodeId)).filter(PlacementNode::isKnown);
    }

    private PlacementNode info(String nodeId) {
        return nodes.computeIfAbsent(nodeId, PlacementNode::new);
    }

    public void put(Node node) {
        PlacementNode info = info(node.getId());
        info.setNode(node);
        updatePools(pool -> pool.update(info));
    }

    public void removeNode(String id) {
        PlacementNode info = info(id);
        info.setNode(null);
        updatePools(pool -> pool.update(info));
        removeIfUnused(info);
    }

    /** Adds or updates a task. */
    public void put(Task task) {
        Task before = assignedTasks.get(task.getId());
        if (before != null && hasSameLoad(before, task)) {
            assignedTasks.put(task.getId(), task);
            return;
        }
        removeTask(task.getId());
        if (countsOnNode(task)) {
            assignedTasks.put(task.getId(), task);
            PlacementNode info = info(task.getNodeId());
            recount(info, task, () -> info.add(task));
        }
    }

    public void removeTask(String id) {
        Task task = assignedTasks.remove(id);
        if (task != null) {
            PlacementNode info = info(task.getNodeId());
            recount(info, task, () -> info.remove(task));
            removeIfUnused(info);
        }
    }

    /** Runs a change to the node's tasks, and updates the node in every pool. */
    private void recount(PlacementNode info, Task task, Runnable change) {
        String serviceId = task.getServiceId();
        int previousCount = info.active(serviceId);
        change.run();
        updatePools(pool -> pool.recount(info, serviceId, previousCount));
    }

    private void removeIfUnused(PlacementNode info) {
        if (!info.isKnown() && info.isEmpty()) {
            nodes.remove(info.nodeId());
        }
    }

    /** Returns whether the task counts toward its node's task count or reservations. */
    private static boolean countsOnNode(Task task) {
        return !task.getNodeId().isEmpty()
                && task.getStatus().getState().getNumber() >= TaskState.ASSIGNED_VALUE
                && (PlacementNode.active(task) || PlacementNode.holdsResources(task));
    }

    /**
     * Returns whether both versions of a task put the same load on the same node. Reservations and ports are not
     * compared, because they never change after assignment.
     */
    private static boolean hasSameLoad(Task before, Task after) {
        return after.getNodeId().equals(before.getNodeId())
                && PlacementNode.active(after) == PlacementNode.active(before)
                && PlacementNode.holdsResources(after) == PlacementNode.holdsResources(before)
                && after.getAssignedGenericResourcesList().equals(before.getAssignedGenericResourcesList());
    }

    /** Returns the nodes that meet the task's node requirements, ordered by the strategy. */
    public NodePool pool(TaskRequirements requirements, StrategyAdapter adapter) {
        PoolKey key = new PoolKey(requirements.nodeRequirements(), adapter);
        NodePool pool = pools.get(key);
        if (pool == null) {
            pool = new NodePool(requirements, adapter);
            nodes.values().forEach(pool::update);
            pools.put(key, pool);
            evictLeastRecentlyUsedPool();
        }
        return pool;
    }

    private void evictLeastRecentlyUsedPool() {
        if (pools.size() > MAX_POOLS) {
            pools.remove(pools.keySet().iterator().next());
        }
    }

    public void removePools(PlacementStrategy strategy) {
        pools.keySet().removeIf(key -> key.adapter().strategy() == strategy);
    }

    /**
     * Applies a change to every pool, and drops any pool whose strategy fails. The next task that needs a dropped pool
     * rebuilds the pool or reports the failure.
     */
    private void updatePools(Consumer<NodePool> change) {
        List<PoolKey> failed = new ArrayList<>();
        pools.forEach((key, pool) -> {
            try {
                change.accept(pool);
            } catch (StrategyException e) {
                failed.add(key);
            }
        });
        failed.forEach(pools::remove);
    }

    /** Lists the contents in sorted order, so that equal indexes have equal strings. */
    @Override
    public String toString() {
        return nodes.values().stream()
                .map(PlacementNode::toString)
                .sorted()
                .toList()
                .toString();
    }
}
