package org.skep.control.server.endpoint;

import java.util.Collection;
import org.skep.control.LocalTasks;
import org.skep.protocol.Task;
import org.skep.store.TaskTable;

/** Implements {@link LocalTasks} with the task table of one view of the store. */
record StoredTasks(TaskTable table) implements LocalTasks {

    @Override
    public int size() {
        return table.size();
    }

    @Override
    public Collection<Task> all() {
        return table.all();
    }

    @Override
    public Collection<Task> ofService(String serviceId) {
        return table.ofService(serviceId);
    }
}
