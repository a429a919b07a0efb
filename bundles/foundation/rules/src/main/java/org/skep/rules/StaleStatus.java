package org.skep.rules;

import org.skep.protocol.Node;
import org.skep.protocol.Task;

/**
 * Recognizes a task status from before the last reboot of the task's host. A rebooted node is ready as soon as it
 * registers, but may take seconds to report which of its tasks have ended.
 */
public final class StaleStatus {

    private StaleStatus() {}

    public static boolean test(Task task, Node node) {
        String taskBootId = task.getStatus().getBootId();
        String nodeBootId = node.getDescription().getBootId();
        return !taskBootId.isEmpty() && !nodeBootId.isEmpty() && !taskBootId.equals(nodeBootId);
    }
}
