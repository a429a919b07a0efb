package org.skep.ingress.drain;

import java.util.List;
import org.skep.api.swarm.NodeQuery;

/** A list of tasks. In a response, it has the requested tasks that the node's proxy still uses. */
public record BusyTasks(List<String> ids) {

    public static final NodeQuery<BusyTasks, BusyTasks> QUERY =
            new NodeQuery<>("busy-tasks", BusyTasks.class, BusyTasks.class);

    public BusyTasks {
        ids = List.copyOf(ids);
    }
}
