package org.skep.agent.state;

import org.skep.agent.support.DependencyUnavailableException;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.worker.WorkerTask;

/**
 * Handles the registry credentials of a task. They arrive with the task, are needed until the task is prepared, and are
 * never written to disk.
 */
public final class TaskRegistryAuth {

    private TaskRegistryAuth() {}

    /**
     * Stores the current credentials that the manager sent.
     *
     * @return whether the credentials changed and are still needed
     */
    public static boolean update(TaskRecord record, Task assigned) {
        String receivedAuth = registryAuth(assigned);
        boolean differs = record.content().getLacksCredentials() || !receivedAuth.equals(registryAuth(record.task()));
        boolean needsUpdate = differs && record.status().getState().getNumber() < TaskState.READY_VALUE;
        if (needsUpdate) {
            record.update(builder -> {
                builder.getTaskBuilder()
                        .getSpecBuilder()
                        .getContainerBuilder()
                        .getPullOptionsBuilder()
                        .setRegistryAuth(receivedAuth);
                return builder.clearLacksCredentials();
            });
        }
        return needsUpdate;
    }

    /** @throws DependencyUnavailableException if the credentials were lost in a daemon restart */
    public static void requirePresent(WorkerTask task) {
        if (task.getLacksCredentials()) {
            throw new DependencyUnavailableException("waiting for a manager to resend the registry credentials");
        }
    }

    /** Returns the record to store on disk: without the credentials, and with {@code lacks_credentials} set instead. */
    public static WorkerTask withoutAuth(WorkerTask task) {
        if (registryAuth(task.getTask()).isEmpty()) {
            return task;
        }
        WorkerTask.Builder builder = task.toBuilder().setLacksCredentials(true);
        builder.getTaskBuilder()
                .getSpecBuilder()
                .getContainerBuilder()
                .getPullOptionsBuilder()
                .clearRegistryAuth();
        return builder.build();
    }

    private static String registryAuth(Task task) {
        return task.getSpec().getContainer().getPullOptions().getRegistryAuth();
    }
}
