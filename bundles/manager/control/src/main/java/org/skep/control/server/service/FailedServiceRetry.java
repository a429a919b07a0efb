package org.skep.control.server.service;

import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.control.status.Phase;
import org.skep.control.status.ServiceState;
import org.skep.protocol.Service;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.rules.Outdated;
import org.skep.store.Transaction;

/** Starts another attempt for a service that a deploy does not change. */
public record FailedServiceRetry(Transaction tx, Service service, Instant now) {
    /** Whether an update is paused, or tasks keep failing. The runs of an on-demand job do not count. */
    public boolean isNeeded() {
        return state().paused() || !failedSlots().isEmpty();
    }

    /** Removes the failed tasks, so that neither their errors nor their restart delay affect the new attempt. */
    public void removeFailedTasks() {
        if (state().job()) {
            return;
        }
        Set<String> slots = failedSlots();
        tx.tasks().ofService(service.getId()).stream()
                .filter(task -> slots.contains(TaskNames.place(task)) && !Outdated.test(task, service, tx.nodes()::get))
                .toList()
                .forEach(task -> tx.update(
                        task.toBuilder().setDesiredState(TaskState.REMOVE).build()));
    }

    private Set<String> failedSlots() {
        ServiceState state = state();
        return state.slots().stream()
                .filter(slot -> !state.onDemand() && state.lastFailure().isPresent() && slot.phase() == Phase.STUCK)
                .map(slot -> TaskNames.place(slot.task()))
                .collect(Collectors.toSet());
    }

    private ServiceState state() {
        return ServiceState.of(service, tx.tasks().ofService(service.getId()), tx.nodes()::get, now);
    }
}
