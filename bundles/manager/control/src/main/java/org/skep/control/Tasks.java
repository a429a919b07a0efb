package org.skep.control;

import java.util.List;
import java.util.Map;
import org.skep.protocol.Task;
import org.skep.protocol.control.TaskCounts;

/** Tasks. References are a full ID, an exact name ({@code SERVICE.SLOT.ID}), or a unique prefix of an ID. */
public interface Tasks {

    List<Task> list();

    /** Returns the tasks of the service's replicas. */
    List<Task> ofService(String serviceId);

    /** Returns the tasks of the service's replicas and pre-start steps. */
    List<Task> allOfService(String serviceId);

    List<Task> onNode(String nodeId);

    /** Returns the task counts of each service, by service ID. This is much cheaper than listing the tasks. */
    Map<String, TaskCounts> counts();

    Task get(String reference);
}
