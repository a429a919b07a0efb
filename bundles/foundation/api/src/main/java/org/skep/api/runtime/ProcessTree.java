package org.skep.api.runtime;

import java.time.Duration;
import java.util.Optional;

/**
 * The processes of a running task, which a backup pauses with signals.
 *
 * @param supervisorPid a process on this host whose descendants are the task's processes, and no other processes
 * @param healthTimeout the time after which a health check of the task fails; empty without a health check
 */
public record ProcessTree(long supervisorPid, Optional<Duration> healthTimeout) {}
