package org.skep.control;

import java.util.Collection;
import org.skep.protocol.Task;

/**
 * The tasks in this manager's own copy of the state, at one point in time. Unlike {@link Tasks}, these methods neither
 * transfer nor sort tasks. On a follower, the latest changes may be missing.
 */
public interface LocalTasks {

    int size();

    Collection<Task> all();

    Collection<Task> ofService(String serviceId);
}
