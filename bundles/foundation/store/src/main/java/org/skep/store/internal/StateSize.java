package org.skep.store.internal;

import com.google.protobuf.Message;
import java.util.List;
import org.pcollections.TreePMap;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.revision.Revision;
import org.skep.store.Capacity;
import org.skep.store.HeapCost;

/**
 * The running totals from which a state's {@link Capacity} is computed. A change costs the same in a state of any size.
 *
 * @param fixedSlots the slots of replicated services and jobs
 * @param slotsPerNode the slots that global services and jobs have on each node
 * @param managers the managers that have reported their heap size, by node ID
 */
record StateSize(
        long services,
        long otherObjects,
        long tasks,
        Slots fixedSlots,
        Slots slotsPerNode,
        TreePMap<String, Capacity.Manager> managers) {

    static final StateSize EMPTY = new StateSize(0, 0, 0, Slots.NONE, Slots.NONE, TreePMap.empty());

    /** Also reserved for an unlimited history, which the task reaper trims when the state is full. */
    private static final long DEFAULT_HISTORY_LIMIT = 5;

    /** Keeps sums from overflowing. */
    private static final double MAX_RESERVATION = 1e18;

    /**
     * @param taskBytes the cost of one finished task in each of the slots
     * @param activeBytes the additional cost of one active task in each of the slots, and of an update
     */
    record Slots(long taskBytes, long activeBytes) {
        static final Slots NONE = new Slots(0, 0);

        Slots plus(int sign, long slots, ServiceSpec spec) {
            return new Slots(
                    taskBytes + sign * slots * HeapCost.ofTask(spec),
                    activeBytes + sign * (slots * HeapCost.extraWhileActive(spec) + HeapCost.ofUpdate(spec, slots)));
        }

        double bytes(double tasksPerSlot) {
            return activeBytes + taskBytes * tasksPerSlot;
        }
    }

    /**
     * @param before null if the object is created
     * @param after null if the object is deleted
     */
    StateSize replace(Message before, Message after) {
        return plus(before, -1).plus(after, 1);
    }

    private StateSize plus(Message object, int sign) {
        if (object == null) {
            return this;
        }
        long cost = sign * HeapCost.of(object);
        if (object instanceof Task) {
            return new StateSize(services, otherObjects, tasks + cost, fixedSlots, slotsPerNode, managers);
        }
        if (object instanceof Revision) {
            return new StateSize(services + cost, otherObjects, tasks, fixedSlots, slotsPerNode, managers);
        }
        if (object instanceof Service service) {
            ServiceSpec spec = service.getSpec();
            long replicas =
                    spec.getReplicated().getReplicas() + spec.getReplicatedJob().getTotalCompletions();
            boolean global = spec.hasGlobal() || spec.hasGlobalJob();
            return new StateSize(
                    services + cost,
                    otherObjects,
                    tasks,
                    fixedSlots.plus(sign, replicas, spec),
                    slotsPerNode.plus(sign, global ? 1 : 0, spec),
                    managers);
        }
        return new StateSize(
                services,
                otherObjects + cost,
                tasks,
                fixedSlots,
                slotsPerNode,
                object instanceof Node node ? managersWith(node, sign) : managers);
    }

    /** Uses the desired role, so that a promotion is checked and a demotion lifts the limit at once. */
    private TreePMap<String, Capacity.Manager> managersWith(Node node, int sign) {
        long heapBytes = node.getDescription().getHeapBytes();
        if (heapBytes <= 0 || node.getSpec().getDesiredRole() != NodeRole.NODE_ROLE_MANAGER) {
            return managers;
        }
        return sign < 0
                ? managers.minus(node.getId())
                : managers.plus(
                        node.getId(), new Capacity.Manager(node.getDescription().getHostname(), heapBytes));
    }

    Capacity capacity(Tables tables) {
        long historyLimit = tables.cluster()
                .map(Cluster::getSpec)
                .filter(spec -> spec.hasOrchestration())
                .map(spec -> spec.getOrchestration().getTaskHistoryRetentionLimit())
                .filter(limit -> limit >= 0)
                .orElse(DEFAULT_HISTORY_LIMIT);
        // The current task, and the task that it replaced, which is kept until an update ends.
        double tasksPerSlot = historyLimit + 2.0;
        double reserved = fixedSlots.bytes(tasksPerSlot) + tables.nodes().size() * slotsPerNode.bytes(tasksPerSlot);
        return new Capacity(
                services,
                otherObjects,
                tasks,
                (long) Math.min(reserved, MAX_RESERVATION),
                List.copyOf(managers.values()));
    }
}
