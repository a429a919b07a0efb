package org.skep.api.swarm;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** A task and its status. */
@ProviderType
public interface TaskInfo {

    /** The states of {@code service ps}, grouped. */
    enum State {
        /** The task has no node yet. */
        PENDING,
        /** The task has a node, but is not running or not healthy yet. */
        STARTING,
        RUNNING,
        COMPLETE,
        /** The task failed or was rejected. */
        FAILED,
        /** The task was shut down or orphaned. */
        STOPPED
    }

    String id();

    String serviceId();

    long slot();

    Optional<String> nodeId();

    State state();

    /** Returns when the task's status last changed. */
    Instant since();

    /** Whether the swarm has decided to stop or remove the task. */
    boolean stopping();

    /** Whether the task differs from its service's specification, so that an update replaces the task. */
    boolean outdated();

    /** Returns the task's error, or an empty string. */
    String error();

    /** Whether at least two consecutive predecessors of the task failed soon after their start. */
    boolean crashLooping();

    /** Returns the number of the job run that the task belongs to; 0 if the service is not a job. */
    long run();

    /** Returns the task's IP addresses, without prefix lengths, by network name. */
    Map<String, List<String>> addresses();
}
