package org.skep.orchestrator;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Reconciler;

/** Records in the {@link ProgramHistory} of a service that a task has met the service's start conditions. */
record StartRecorder(Store store) implements Reconciler {
    @Override
    public void resync(View view) throws InterruptedException {
        record(view, view.tasks().all().stream());
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        record(
                view,
                changes.stream()
                        .map(Change::after)
                        .filter(Task.class::isInstance)
                        .map(Task.class::cast));
    }

    private void record(View view, Stream<Task> tasks) throws InterruptedException {
        Batches.update(
                store,
                tasks.filter(task -> findUnrecorded(view, task).isPresent()).toList(),
                (tx, task) -> findUnrecorded(tx, task)
                        .ifPresent(service -> tx.update(ProgramHistory.withStarted(service, task.getSpec()))));
    }

    private static Optional<Service> findUnrecorded(View view, Task task) {
        if (task.getDesiredState() != TaskState.RUNNING
                || task.getStatus().getState() != TaskState.RUNNING
                || PreStartSteps.isStep(task)) {
            return Optional.empty();
        }
        return view.services()
                .get(task.getServiceId())
                .filter(service -> service.getSpec().getDependsOnCount() > 0
                        && !ProgramHistory.hasStarted(service, task.getSpec()));
    }
}
