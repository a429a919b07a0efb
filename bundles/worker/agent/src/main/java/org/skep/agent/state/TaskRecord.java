package org.skep.agent.state;

import java.util.function.UnaryOperator;
import org.skep.protocol.Task;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.worker.WorkerTask;

/** The local state of one task. Every change is written to disk. */
public final class TaskRecord {

    private final TaskStateStore store;
    private WorkerTask content;

    public TaskRecord(TaskStateStore store, WorkerTask content) {
        this.store = store;
        this.content = content;
    }

    public synchronized WorkerTask content() {
        return content;
    }

    public Task task() {
        return content().getTask();
    }

    public TaskStatus status() {
        return task().getStatus();
    }

    public synchronized void update(UnaryOperator<WorkerTask.Builder> update) {
        WorkerTask changed = update.apply(content.toBuilder()).build();
        if (!changed.equals(content)) {
            content = changed;
            store.save(content);
        }
    }

    public synchronized void setStatus(TaskStatus status) {
        boolean stateChanged = status.getState() != status().getState();
        update(builder -> {
            builder.getTaskBuilder().setStatus(status);
            return stateChanged ? builder.setBootId(store.bootId()) : builder;
        });
    }

    public String currentBootId() {
        return store.bootId();
    }

    /** Whether the host has rebooted since the task entered its current state. */
    public boolean hostRestarted() {
        String recordedBootId = content().getBootId();
        return !recordedBootId.isEmpty() && !recordedBootId.equals(store.bootId());
    }

    public synchronized void delete() {
        store.delete(content.getTask().getId());
    }
}
