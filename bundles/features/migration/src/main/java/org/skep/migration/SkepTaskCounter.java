package org.skep.migration;

import java.util.Comparator;
import java.util.List;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

/** Counts the running tasks of a migrated service in Skep. */
record SkepTaskCounter(MigrationContext context) implements DowntimeTracker.Counter {

    /** A user may have scaled the service down or removed it since the cut-over. */
    @Override
    public DowntimeTracker.TaskCount count(SwarmModeService source) {
        Service service;
        try {
            service = context.control().services().get(source.name());
        } catch (SkepException e) {
            if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
            return new DowntimeTracker.TaskCount(0, 0, "");
        }
        List<Task> tasks = context.control().tasks().ofService(service.getId());
        List<Task> desired = tasks.stream()
                .filter(task -> task.getDesiredState().getNumber() <= TaskState.RUNNING_VALUE)
                .toList();
        long expected = context.plan().source().expectedTasks(source);
        if (service.getSpec().hasReplicated()) {
            expected = Math.min(expected, service.getSpec().getReplicated().getReplicas());
        } else if (context.journal().phase() == MigrationPhase.MIGRATED) {
            // The nodes of a global service may have changed since the cut-over.
            expected = desired.size();
        }
        return new DowntimeTracker.TaskCount(
                desired.stream()
                        .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                        .count(),
                expected,
                tasks.stream()
                        .filter(task -> !task.getStatus().getErr().isEmpty())
                        .max(Comparator.comparingLong(
                                (Task task) -> task.getMeta().getVersion().getIndex()))
                        .map(task -> task.getStatus().getErr())
                        .orElse(""));
    }
}
