package org.skep.control.server.service;

import java.util.Comparator;
import org.skep.protocol.Task;

/** Orders tasks by creation time. */
public final class TaskOrder {

    public static final Comparator<Task> NEWEST_FIRST = Comparator.<Task>comparingLong(
                    task -> task.getMeta().getCreatedAt().getSeconds())
            .thenComparingInt(task -> task.getMeta().getCreatedAt().getNanos())
            .thenComparingLong(task -> task.getMeta().getVersion().getIndex())
            .reversed();

    private TaskOrder() {}
}
