package org.skep.store;

import java.util.Collection;
import org.skep.protocol.Task;

/** The task table, with indexes by service, slot and node. */
public interface TaskTable extends Table<Task> {

    /** Returns the tasks of the service's replicas in slot order, without the tasks of pre-start steps. */
    Collection<Task> ofService(String serviceId);

    /** Returns the tasks of the service's pre-start steps. */
    Collection<Task> preStartOf(String serviceId);

    /** Returns the tasks of the service's replicas and pre-start steps. */
    Collection<Task> allOfService(String serviceId);

    /** Returns the tasks in one slot of a service, without the tasks of pre-start steps. */
    Collection<Task> inSlot(String serviceId, long slot);

    Collection<Task> onNode(String nodeId);
}
