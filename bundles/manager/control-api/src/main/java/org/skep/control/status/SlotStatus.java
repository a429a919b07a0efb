package org.skep.control.status;

import java.util.List;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

/**
 * Slot status: the state of one slot of a replicated service, or of one node of a global service.
 *
 * @param id the slot number, or the node ID
 * @param name the display name: {@code SERVICE.SLOT} or {@code SERVICE.HOSTNAME}
 * @param task the running task, otherwise the starting task, otherwise the most recent task
 * @param counts whether the task matches the current specification and its node is available
 * @param reasons explanations of the task's placement and state, the most important first
 */
public record SlotStatus(String id, String name, Task task, boolean counts, Phase phase, List<String> reasons) {

    public SlotStatus {
        reasons = List.copyOf(reasons);
    }

    public boolean runs() {
        return counts && task.getStatus().getState() == TaskState.RUNNING;
    }

    @Override
    public String toString() {
        return name + ": " + String.join("; ", reasons);
    }
}
