package org.skep.docker.api.swarm;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.LogContext;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;

/**
 * The reference {@code TASK_ID~SLOT}, which identifies the task of an archived log line. The Docker CLI inspects the
 * task of each log line to get the task's ID and slot, and fails if the task does not exist. The managers no longer
 * store a removed task, so the reference itself contains both values.
 */
final class ArchivedTaskReference {

    /** No name or ID of a stored task contains a tilde. */
    private static final Pattern FORMAT = Pattern.compile("([0-9a-z]+)~(\\d{1,18})");

    private ArchivedTaskReference() {}

    /** Returns the reference for an archived line, and the plain task ID for any other line. */
    static String of(LogContext context) {
        String name = context.getTaskName();
        if (name.isEmpty()) {
            return context.getTaskId();
        }
        String slot = name.substring(name.lastIndexOf('.') + 1);
        // The task of a global service is named after its node, and has slot 0.
        return context.getTaskId() + "~" + (slot.matches("\\d{1,18}") ? slot : "0");
    }

    /** Returns a removed task with the reference's ID and slot, or empty if the reference has another format. */
    static Optional<Task> parse(String reference) {
        Matcher matcher = FORMAT.matcher(reference);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        return Optional.of(Task.newBuilder()
                .setId(matcher.group(1))
                .setSlot(Long.parseLong(matcher.group(2)))
                .setSpec(TaskSpec.newBuilder().setContainer(ContainerSpec.getDefaultInstance()))
                .setDesiredState(TaskState.REMOVE)
                .setStatus(TaskStatus.newBuilder().setState(TaskState.REMOVE))
                .build());
    }
}
