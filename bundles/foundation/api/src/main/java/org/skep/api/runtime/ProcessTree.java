package org.skep.api.runtime;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The processes of a running task, which a backup pauses with signals.
 *
 * @param supervisorPid a process on this host whose descendants are the task's processes, and no other processes
 * @param healthMargin how long a health check can be delayed without failing; empty without a health check
 */
public record ProcessTree(long supervisorPid, Optional<Duration> healthMargin) {
    /** Subtracts the median duration of the last checks, because an earlier pause may have delayed a check. */
    public static Duration healthMargin(Duration timeout, List<Duration> lastChecks) {
        Duration margin = timeout.minus(lastChecks.stream()
                .sorted()
                .skip(lastChecks.size() / 2)
                .findFirst()
                .orElse(Duration.ZERO));
        return margin.isNegative() ? Duration.ZERO : margin;
    }
}
