package org.skep.orchestrator.plan;

import org.skep.protocol.Service;
import org.skep.protocol.Task;

/**
 * Identifies a slot of a service.
 *
 * @param number starts at 1, or at 0 in a replicated job; always 0 in the global modes
 * @param nodeId the node in the global modes; otherwise empty
 */
public record SlotKey(long number, String nodeId) implements Comparable<SlotKey> {

    public static SlotKey of(Task task, Service service) {
        return isGlobal(service) ? new SlotKey(0, task.getNodeId()) : new SlotKey(task.getSlot(), "");
    }

    private static boolean isGlobal(Service service) {
        return service.getSpec().hasGlobal() || service.getSpec().hasGlobalJob();
    }

    @Override
    public int compareTo(SlotKey other) {
        int byNumber = Long.compare(number, other.number);
        return byNumber != 0 ? byNumber : nodeId.compareTo(other.nodeId);
    }
}
