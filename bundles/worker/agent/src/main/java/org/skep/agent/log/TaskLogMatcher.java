package org.skep.agent.log;

import org.skep.protocol.LogSelector;
import org.skep.protocol.Names;
import org.skep.protocol.RemovedLogs;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.worker.TaskLogInfo;

/** Describes the log of a task, and matches logs against the selector of a subscription. */
public final class TaskLogMatcher {

    private TaskLogMatcher() {}

    public static TaskLogInfo describe(Task task) {
        return TaskLogInfo.newBuilder()
                .setTaskId(task.getId())
                .setTaskName(TaskNames.of(task))
                .setServiceId(task.getServiceId())
                .setServiceName(task.getServiceAnnotations().getName())
                .setStack(task.getServiceAnnotations().getLabelsOrDefault(Names.STACK_LABEL, ""))
                .build();
    }

    /** Whether the selector selects the log by task, service or stack. */
    public static boolean matches(LogSelector selector, TaskLogInfo log) {
        String stack = selector.getRemovedStack();
        String reference = selector.getRemovedReference();
        return selector.getTaskIdsList().contains(log.getTaskId())
                || selector.getServiceIdsList().contains(log.getServiceId())
                || (!stack.isEmpty() && stack.equals(log.getStack()))
                || (!reference.isEmpty() && matchesReference(reference, log));
    }

    private static boolean matchesReference(String reference, TaskLogInfo log) {
        String namePrefix = log.getTaskName() + ".";
        String taskId = reference.startsWith(namePrefix) ? reference.substring(namePrefix.length()) : reference;
        return RemovedLogs.matchesService(reference, log.getServiceName(), log.getServiceId())
                || reference.equals(log.getTaskName())
                || RemovedLogs.matchesId(taskId, log.getTaskId());
    }
}
