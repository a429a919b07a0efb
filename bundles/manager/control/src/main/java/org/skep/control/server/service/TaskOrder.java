package org.skep.control.server.service;

import java.util.Comparator;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Task;

/** Orders tasks by their creation. */
public final class TaskOrder {

    public static final Comparator<Task> NEWEST_FIRST = LogPosition.OLDEST_TASK_FIRST
            .thenComparingLong(task -> task.getMeta().getVersion().getIndex())
            .reversed();

    private TaskOrder() {}
}
