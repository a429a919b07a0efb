package org.skep.store.internal;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.protobuf.Message;
import org.skep.protocol.Task;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.store.ObjectChange;

/**
 * Shares equal parts, such as the spec, among tasks to save memory. Otherwise each deserialized task would have its own
 * copy of these parts, which are several times larger than the rest of the task.
 */
public final class TaskInterner {

    /** A part is retained only while a task refers to it. */
    private static final Interner<Message> PARTS = Interners.newWeakInterner();

    private TaskInterner() {}

    /** Returns an equal change whose task, if any, has shared parts. */
    public static ObjectChange intern(ObjectChange change) {
        return change.hasTask()
                ? change.toBuilder().setTask(intern(change.getTask())).build()
                : change;
    }

    /** Returns an equal object. If the object is a task, the task's parts are shared. */
    static Message intern(Message object) {
        return object instanceof Task task ? intern(task) : object;
    }

    private static Task intern(Task task) {
        Task.Builder builder = task.toBuilder();
        builder.setServiceId(task.getServiceId().intern())
                .setNodeId(task.getNodeId().intern());
        if (task.hasStatus()) {
            TaskStatus status = task.getStatus();
            builder.setStatus(status.toBuilder()
                    .setMessage(status.getMessage().intern())
                    .setErr(status.getErr().intern())
                    .setAppliedBy(status.getAppliedBy().intern())
                    .setBootId(status.getBootId().intern()));
        }
        if (task.hasSpecVersion()) {
            builder.setSpecVersion(internPart(task.getSpecVersion()));
        }
        if (task.hasLogDriver()) {
            builder.setLogDriver(internPart(task.getLogDriver()));
        }
        if (task.hasSpec()) {
            builder.setSpec(internPart(task.getSpec()));
        }
        if (task.hasServiceAnnotations()) {
            builder.setServiceAnnotations(internPart(task.getServiceAnnotations()));
        }
        if (task.hasEndpoint()) {
            builder.setEndpoint(internPart(task.getEndpoint()));
        }
        for (int i = 0; i < task.getNetworksCount(); i++) {
            if (task.getNetworks(i).hasNetwork()) {
                builder.setNetworks(
                        i,
                        task.getNetworks(i).toBuilder()
                                .setNetwork(internPart(task.getNetworks(i).getNetwork())));
            }
        }
        return builder.build();
    }

    @SuppressWarnings("unchecked") // equal messages have the same type
    private static <T extends Message> T internPart(T part) {
        return (T) PARTS.intern(part);
    }
}
