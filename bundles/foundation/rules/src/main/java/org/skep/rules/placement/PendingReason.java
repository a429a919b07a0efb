package org.skep.rules.placement;

import org.skep.protocol.TaskStatus.Reason;

/**
 * Why the scheduler cannot assign a task.
 *
 * @param cause equal for texts that differ only in their numbers of nodes, or in unavailable nodes
 */
public record PendingReason(String text, Reason code, String cause) {

    public static PendingReason of(String text) {
        return new PendingReason(text, Reason.REASON_NONE, text);
    }
}
