package org.skep.scheduler.rebalance;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.protocol.Mount;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.InvalidConstraintException;
import org.skep.rules.placement.NodeFilter;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.Rebalancer.Move;
import org.skep.rules.placement.TaskRequirements;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.index.RecentFailures;
import org.skep.store.View;

/**
 * Simulates task moves on a copy of the node index. These tasks never move:
 * <ul>
 * <li>tasks of global services and jobs
 * <li>tasks that are not running, are being replaced or are already moving
 * <li>tasks with a source or an anonymous volume, whose data would stay behind
 * <li>tasks with a static address, which the replacement would need before they stop
 * </ul>
 */
public final class PlacementSimulation {

    private final NodeIndex index;
    private final RecentFailures failures;
    private final Map<String, TaskRequirements> serviceRequirements = new TreeMap<>();
    private final Map<String, Map<String, Deque<Task>>> movableByServiceAndNode = new HashMap<>();
    private final List<Move> moves = new ArrayList<>();

    public PlacementSimulation(View view, Instant now) {
        index = NodeIndex.of(view);
        failures = RecentFailures.of(view, now);
        for (Service service : view.services().all()) {
            if (service.getSpec().hasReplicated()) {
                addMovable(service, view);
            }
        }
    }

    private void addMovable(Service service, View view) {
        Map<Long, List<Task>> slots = new TreeMap<>();
        for (Task task : view.tasks().ofService(service.getId())) {
            if (PlacementNode.active(task)) {
                slots.computeIfAbsent(task.getSlot(), slot -> new ArrayList<>()).add(task);
            }
        }
        slots.values().forEach(this::applyPendingMoves);
        slots.values().stream()
                .filter(tasks -> tasks.size() == 1)
                .map(tasks -> tasks.get(0))
                .filter(task -> mayMove(task, service, view))
                .forEach(task -> addMovable(task, view));
    }

    /**
     * Treats the slot's moves in progress (a task's {@code relocation}) as complete, so that each moving task counts
     * only on its target node.
     */
    private void applyPendingMoves(List<Task> slotTasks) {
        for (Task task : slotTasks) {
            String targetNodeId = task.getRelocation().getNodeId();
            if (task.hasRelocation()
                    && (targetNodeId.isEmpty() || slotTasks.stream().anyMatch(other -> isOn(targetNodeId, other)))) {
                index.removeTask(task.getId());
            } else if (task.hasRelocation()) {
                index.put(task.toBuilder()
                        .setNodeId(targetNodeId)
                        .clearAssignedGenericResources()
                        .build());
            }
        }
    }

    private static boolean isOn(String nodeId, Task task) {
        return task.getNodeId().equals(nodeId) && PlacementNode.holdsResources(task);
    }

    private static boolean mayMove(Task task, Service service, View view) {
        return task.getStatus().getState() == TaskState.RUNNING
                && !task.hasRelocation()
                && task.getSpecVersion().equals(service.getSpecVersion())
                && task.getSpec().getNetworksList().stream().allMatch(network -> network.getAddressesCount() == 0)
                && !Sources.hasAnonymousData(task)
                && task.getSpec().getContainer().getMountsList().stream()
                        .noneMatch(mount -> mustStay(task, mount, service.getSpec(), new VolumeUse(view)));
    }

    /** A move starts the replacement first, which would give the data of a single slot two writers. */
    private static boolean mustStay(Task task, Mount mount, ServiceSpec spec, VolumeUse use) {
        Sources sources = new Sources(use.view());
        return sources.classify(task, mount).isLocal()
                || sources.writesData(task, mount)
                        && use.isSingleSlot(task, mount)
                        && !ServiceDefaults.startsFirst(spec.getUpdate(), spec);
    }

    private void addMovable(Task task, View view) {
        try {
            serviceRequirements.computeIfAbsent(task.getServiceId(), id -> TaskRequirements.of(task, view));
        } catch (InvalidConstraintException e) {
            return; // With an invalid constraint no node could take the task, so the task is not movable.
        }
        movableByServiceAndNode
                .computeIfAbsent(task.getServiceId(), id -> new HashMap<>())
                .computeIfAbsent(task.getNodeId(), id -> new ArrayDeque<>())
                .add(task);
    }

    /** Returns the task requirements of each service that has movable tasks. */
    Collection<TaskRequirements> serviceRequirements() {
        return serviceRequirements.values();
    }

    Collection<PlacementNode> nodes() {
        return index.all();
    }

    boolean hasMovableTask(TaskRequirements service, PlacementNode node) {
        return movableByServiceAndNode.get(service.serviceId()).containsKey(node.nodeId());
    }

    /** Returns whether the node can take a task of the service and is not faulty for it. */
    boolean canAccept(TaskRequirements service, PlacementNode node) {
        return NodeFilter.findRejecting(node, service).isEmpty()
                && !failures.faultyNodes(service.key()).containsKey(node.nodeId());
    }

    /** Moves one task of the service. Each task moves at most once. */
    void move(TaskRequirements service, PlacementNode from, PlacementNode to) {
        Map<String, Deque<Task>> byNode = movableByServiceAndNode.get(service.serviceId());
        Task task = byNode.get(from.nodeId()).poll();
        if (byNode.get(from.nodeId()).isEmpty()) {
            byNode.remove(from.nodeId());
        }
        index.put(task.toBuilder()
                .setNodeId(to.nodeId())
                .clearAssignedGenericResources()
                .addAllAssignedGenericResources(
                        to.chooseGenericResources(service.reservations().getGenericList()))
                .build());
        moves.add(new Move(task.getId(), from.nodeId(), to.nodeId()));
    }

    public List<Move> moves() {
        return List.copyOf(moves);
    }
}
