package org.skep.api.runtime;

import java.util.Objects;

/**
 * The exit status of a task.
 *
 * @param code the exit code; 128 + N for signal N, or -1 if unknown
 * @param reason an additional cause, such as out of memory, unhealthy or lost by the engine; otherwise empty
 * @param disrupted whether an external event ended the task: the host or engine went down, or the task was stopped
 *     outside Skep. Such a task is restarted immediately, with no limit on the attempts.
 */
public record TaskExit(int code, String reason, boolean disrupted) {
    public TaskExit {
        Objects.requireNonNull(reason);
    }

    /** Creates the status of a task that was not disrupted. */
    public TaskExit(int code, String reason) {
        this(code, reason, false);
    }

    public boolean successful() {
        return code == 0 && reason.isEmpty();
    }
}
