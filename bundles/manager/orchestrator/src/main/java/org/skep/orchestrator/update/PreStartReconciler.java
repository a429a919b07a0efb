package org.skep.orchestrator.update;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.orchestrator.plan.TaskFactory;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.AwaitedSteps;
import org.skep.protocol.LogPosition;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.rules.Dependents;
import org.skep.rules.UpdateHolds;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Loop.Timer;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/**
 * Runs the pre-start steps of services, one task at a time. A step's task is created, and its result is recorded, in
 * one transaction with the service's progress. A leader change therefore neither repeats nor skips a step.
 */
public final class PreStartReconciler implements Reconciler {

    /** The usual number of changes for one service: the service, a stopped or removed task, and a new task. */
    private static final int CHANGES_PER_SERVICE = 3;

    private final Store store;
    /** The IDs of the services whose steps are running. A change of a node or a volume can displace their tasks. */
    private final Set<String> running = new HashSet<>();

    /** The timers of the running steps, by service ID. Deadlines derive from the stored tasks. */
    private final Map<String, Timer> deadlineTimers = new HashMap<>();

    private Timers timers;

    public PreStartReconciler(Store store) {
        this.store = store;
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        running.clear();
        deadlineTimers.clear();
        Set<String> serviceIds = new LinkedHashSet<>();
        for (Service service : view.services().all()) {
            if (service.hasPreStart()) {
                serviceIds.add(service.getId());
            }
        }
        reconcile(serviceIds);
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        Set<String> serviceIds = new LinkedHashSet<>();
        for (Change change : changes) {
            Object object = change.deleted() ? change.before() : change.after();
            if (object instanceof Service service) {
                if (service.hasPreStart()) {
                    serviceIds.add(service.getId());
                }
            } else if (object instanceof Task task) {
                if (PreStartSteps.isStep(task)) {
                    serviceIds.add(task.getServiceId());
                }
            } else {
                serviceIds.addAll(running);
            }
        }
        reconcile(serviceIds);
    }

    private void reconcile(Set<String> serviceIds) throws InterruptedException {
        Batches.update(store, List.copyOf(serviceIds), id -> CHANGES_PER_SERVICE, this::reconcileService);
        View view = store.view();
        for (String id : serviceIds) {
            Optional.ofNullable(deadlineTimers.remove(id)).ifPresent(Timer::cancel);
            Optional<Service> service = view.services().get(id).filter(PreStartReconciler::mustRunStep);
            if (service.isPresent()) {
                running.add(id);
                scheduleTimeout(service.get(), view);
            } else {
                running.remove(id);
            }
        }
    }

    private void scheduleTimeout(Service service, View view) {
        String id = service.getId();
        view.tasks()
                .get(service.getPreStart().getTaskId())
                .filter(TaskStates::isActive)
                .flatMap(task -> timeLeft(service, task))
                .ifPresent(delay -> deadlineTimers.put(id, timers.after(delay, () -> reconcile(Set.of(id)))));
    }

    /** Counts from the creation of the task, so that the limit also applies to a task that gets no node. */
    private Optional<Duration> timeLeft(Service service, Task task) {
        Duration age = Duration.between(TaskStates.createdAt(task), timers.now());
        return PreStartSteps.timeout(service).map(limit -> limit.compareTo(age) > 0 ? limit.minus(age) : Duration.ZERO);
    }

    private static boolean mustRunStep(Service service) {
        return PreStartSteps.isBlocking(service) && !service.getPreStart().getFailed() && !UpdateHolds.isHeld(service);
    }

    /** Makes one transition. The stored change triggers the next transition. */
    private void reconcileService(Transaction tx, String serviceId) {
        Service service = tx.services().get(serviceId).orElse(null);
        if (service == null) {
            // The service reconciler removes the tasks.
            return;
        }
        boolean mustRun = mustRunStep(service);
        Task current = null;
        for (Task task : List.copyOf(tx.tasks().preStartOf(serviceId))) {
            if (!TaskStates.isActive(task)) {
                continue;
            }
            if (mustRun && task.getId().equals(service.getPreStart().getTaskId())) {
                current = task;
            } else {
                setDesiredState(tx, task, TaskState.SHUTDOWN);
            }
        }
        if (current != null) {
            checkTask(tx, service, current);
        } else if (mustRun) {
            startStep(tx, service);
        }
    }

    private void startStep(Transaction tx, Service service) {
        List<Task> earlier = List.copyOf(tx.tasks().preStartOf(service.getId()));
        // Two migrations must not run at the same time.
        if (!earlier.stream().allMatch(old -> TaskStates.hasReleasedSlot(old, tx))) {
            return;
        }
        Task task = TaskFactory.newPreStartTask(service, tx, timers.now());
        // Keep only the tasks of the preceding steps, so that each step has at most one task.
        for (Task old : earlier) {
            if (old.getPreStartStep() >= task.getPreStartStep() && !TaskStates.isMarkedForRemoval(old)) {
                setDesiredState(tx, old, TaskState.REMOVE);
            }
        }
        tx.create(task);
        Service.Builder changed = service.toBuilder();
        changed.getPreStartBuilder().setTaskId(task.getId());
        tx.update(changed.build());
    }

    private void checkTask(Transaction tx, Service service, Task task) {
        if (TaskStates.exitedOnItsOwn(task)) {
            setDesiredState(tx, task, TaskState.SHUTDOWN);
            if (TaskStates.hasFailed(task)) {
                tx.update(failed(tx, service, task));
            } else {
                completeStep(tx, service);
            }
        } else if (TaskStates.hasEnded(task) || TaskStates.isDisplaced(task, tx)) {
            // The step was interrupted, and runs again when this task has stopped.
            setDesiredState(tx, task, TaskState.SHUTDOWN);
        } else if (timeLeft(service, task).filter(Duration::isZero).isPresent()) {
            tx.update(task.toBuilder()
                    .setDesiredState(TaskState.SHUTDOWN)
                    .setPreStartTimedOut(true)
                    .build());
            tx.update(failed(tx, service, withTimeoutError(service, task)));
        }
    }

    /** The result is only for the update's message. The stored status belongs to the task's node. */
    private static Task withTimeoutError(Service service, Task task) {
        String limit = UpdateStates.format(PreStartSteps.timeout(service).orElseThrow());
        String cause = task.getStatus().getErr();
        Task.Builder timedOut = task.toBuilder();
        timedOut.getStatusBuilder().setErr("timed out after " + limit + (cause.isEmpty() ? "" : ": " + cause));
        return timedOut.build();
    }

    /** After the last step, also releases the services that wait for the steps. */
    private static void completeStep(Transaction tx, Service service) {
        Service.Builder changed = service.toBuilder();
        PreStartSteps.completeStep(changed);
        tx.update(UpdateHolds.withoutUnusedRetainedSpec(changed.build()));
        if (PreStartSteps.isUnfinished(changed.build())) {
            return;
        }
        AwaitedSteps completed = UpdateHolds.stepsOf(service);
        for (Service dependent : new Dependents(tx).waitingFor(completed.getService())) {
            if (dependent.getHeldByList().contains(completed)) {
                tx.update(UpdateHolds.release(dependent, completed));
            }
        }
    }

    /** The failure action {@code continue} also pauses, because the new tasks depend on the step. */
    private Service failed(Transaction tx, Service service, Task task) {
        boolean rollBack = service.getSpec().getUpdate().getFailureAction() == FailureAction.ROLLBACK
                && service.getUpdateStatus().getState() == UpdateState.UPDATING
                && service.hasPreviousSpec();
        if (rollBack) {
            return UpdateSupervisor.rolledBack(
                    tx, service, UpdateStates.describeFailure(task), task.getId(), timers.now());
        }
        Service.Builder changed = service.toBuilder();
        changed.getPreStartBuilder().setFailed(true);
        return UpdateStates.pausedByPreStart(changed.build(), task, new LogPosition(tx.index(), timers.now()));
    }

    private static void setDesiredState(Transaction tx, Task task, TaskState state) {
        tx.update(task.toBuilder().setDesiredState(state).build());
    }
}
