package org.skep.orchestrator.plan;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.JobRun;
import org.skep.protocol.JobStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.SpecsInUse;
import org.skep.rules.UpdateHolds;
import org.skep.store.Capacity;
import org.skep.store.HeapCost;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.Batches;

/** The task changes for one service. They are planned from one view and committed in as many transactions as needed. */
public final class ServicePlan {

    private final View view;
    private final Service service;
    private final Instant now;
    private final long roomForTasks;
    private final long roomForReplacements;
    private final SortedMap<SlotKey, Slot> slots;
    private final List<Step> steps = new ArrayList<>();
    private final List<RunChanges> runChanges = new ArrayList<>();

    /** The estimated memory of the tasks that this plan and the uncommitted plans before it create. */
    private long plannedBytes;

    private boolean incomplete;

    /** Creates a plan for all slots of the service. */
    public ServicePlan(View view, Service service, Instant now) {
        this(view, service, now, Slot.of(service, view));
    }

    private ServicePlan(View view, Service service, Instant now, SortedMap<SlotKey, Slot> slots) {
        this.view = view;
        this.service = service;
        this.now = now;
        this.slots = slots;
        Capacity capacity = view.capacity();
        this.roomForTasks = capacity.roomForTasks();
        this.roomForReplacements = capacity.roomForReplacements();
    }

    /** Creates a plan for the given slots. */
    public static ServicePlan of(View view, Service service, Instant now, Set<SlotKey> keys) {
        SortedMap<SlotKey, Slot> slots = new TreeMap<>();
        for (SlotKey key : keys) {
            Slot.of(service, view, key).ifPresent(slot -> slots.put(key, slot));
        }
        return new ServicePlan(view, service, now, slots);
    }

    /**
     * Changes that must be committed atomically.
     *
     * @param keepContainers whether the tasks are stopped only temporarily, with their containers kept for resuming
     *     ({@code Task.resting})
     */
    private record Step(
            Service service,
            List<Task> tasksToStop,
            TaskState desiredState,
            boolean keepContainers,
            List<Task> tasksToCreate) {

        Stream<Task> tasks() {
            return Stream.concat(tasksToStop.stream(), tasksToCreate.stream());
        }

        int changeCount() {
            return tasksToStop.size() + tasksToCreate.size();
        }
    }

    /** Changes to the run history of an on-demand job. */
    private record RunChanges(Service service, List<JobRun> ended, Set<Long> dropped) {

        /** Returns the run with its result. A run that was stopped since the planning stays stopped. */
        JobRun withResult(JobRun run) {
            return ended.stream()
                    .filter(result -> result.getNumber() == run.getNumber() && run.getState() == JobRun.State.RUNNING)
                    .findFirst()
                    .orElse(run);
        }
    }

    public View view() {
        return view;
    }

    public Service service() {
        return service;
    }

    public Instant now() {
        return now;
    }

    /** Returns the slots as they are before this plan is committed. */
    public SortedMap<SlotKey, Slot> slots() {
        return slots;
    }

    public boolean isEmpty() {
        return steps.isEmpty() && runChanges.isEmpty();
    }

    /**
     * Plans one run of an on-demand job. The planner gets a plan that has only the run's tasks, and that creates tasks
     * for the run. That plan's changes are added to this plan.
     */
    public void planRun(long number, Consumer<ServicePlan> planner) {
        Service.Builder job = service.toBuilder();
        job.getJobStatusBuilder().getJobIterationBuilder().setIndex(number);
        SortedMap<SlotKey, Slot> runSlots = new TreeMap<>();
        for (Slot slot : slots.values()) {
            Slot ofRun = slot.byIteration().get(number);
            if (ofRun != null) {
                runSlots.put(slot.key(), ofRun);
            }
        }
        ServicePlan run = new ServicePlan(view, job.build(), now, runSlots);
        run.plannedBytes = plannedBytes;
        planner.accept(run);
        steps.addAll(run.steps);
        plannedBytes = run.plannedBytes;
        incomplete |= run.incomplete;
    }

    /** Records the results of runs, and removes the runs with the given numbers from the job's history. */
    public void changeRuns(List<JobRun> ended, Set<Long> dropped) {
        if (!ended.isEmpty() || !dropped.isEmpty()) {
            runChanges.add(new RunChanges(service, List.copyOf(ended), Set.copyOf(dropped)));
        }
    }

    /** Returns whether tasks were left out because the managers have no room for them. */
    public boolean isIncomplete() {
        return incomplete;
    }

    /** Leaves room for the tasks of earlier plans, which the view does not contain yet. */
    public void shareRoomWith(List<ServicePlan> uncommitted) {
        plannedBytes = uncommitted.isEmpty() ? 0 : uncommitted.getLast().plannedBytes;
    }

    /** Counts one more task, unless the tasks that are already planned use up the room. */
    private boolean reserve(long room) {
        if (plannedBytes >= room) {
            incomplete = true;
            return false;
        }
        plannedBytes += HeapCost.extraWhileActive(service.getSpec()) + HeapCost.ofTask(service.getSpec());
        return true;
    }

    public Set<SlotKey> affectedSlots() {
        return steps.stream()
                .flatMap(Step::tasks)
                .map(task -> SlotKey.of(task, service))
                .collect(Collectors.toSet());
    }

    public Task newTask(SlotKey slot, TaskState desired) {
        return TaskFactory.newTask(service, slot, desired, view, now);
    }

    /** Returns the service as its tasks must be, apart from the tasks that an update has started. */
    public Service stableService() {
        return SpecsInUse.outsideUpdate(service);
    }

    public void create(SlotKey slot, TaskState desired) {
        if (reserve(roomForReplacements)) {
            steps.add(new Step(service, List.of(), TaskState.SHUTDOWN, false, List.of(newTask(slot, desired))));
        }
    }

    /** Creates a task that starts once the slot's previous tasks have stopped. */
    public void fillSlot(SlotKey slot) {
        if (waitsForPreStart(slot) || !reserve(roomForTasks)) {
            return;
        }
        Task newTask = TaskFactory.newTask(stableService(), slot, TaskState.READY, view, now);
        boolean slotIsFree =
                Slot.allTasks(service, view, slot).allMatch(task -> TaskStates.hasReleasedSlot(task, view));
        steps.add(new Step(
                service,
                List.of(),
                TaskState.SHUTDOWN,
                false,
                List.of(slotIsFree ? TaskStates.withStartRequested(newTask) : newTask)));
    }

    /**
     * While pre-start steps are unfinished, a slot gets a task only to continue an earlier task's work, or to run the
     * previous revision of a job or a global service.
     */
    private boolean waitsForPreStart(SlotKey key) {
        if (!UpdateHolds.keepsPreviousRevision(service)
                || TaskFactory.runsRetainedSpec(service)
                || service.hasRetainedSpec() && service.getSpec().hasGlobal()) {
            return false;
        }
        Optional<Task> previous = Slot.of(service, view, key).map(Slot::newest);
        return previous.isEmpty() || previous.get().getResting();
    }

    /** Advances a task's desired state. A desired state never moves backward. */
    public void setDesiredState(Task task, TaskState state) {
        if (isDesiredStateBefore(task, state)) {
            steps.add(new Step(service, List.of(task), state, false, List.of()));
        }
    }

    /** Stops the slot's tasks and keeps their containers, so that the slot's next task can resume a container. */
    public void stopForResume(Slot slot) {
        slot.tasks().stream()
                .filter(task -> TaskStates.isActive(task) || task.equals(slot.current()))
                .filter(task -> !task.getResting())
                .forEach(task -> steps.add(new Step(service, List.of(task), TaskState.SHUTDOWN, true, List.of())));
    }

    /** Stops tasks and creates their replacement, atomically. */
    public void replace(Collection<Task> tasks, Task replacement) {
        if (reserve(roomForReplacements)) {
            steps.add(new Step(service, List.copyOf(tasks), TaskState.SHUTDOWN, false, List.of(replacement)));
        }
    }

    private static boolean isDesiredStateBefore(Task task, TaskState state) {
        return task.getDesiredState().getNumber() < state.getNumber();
    }

    public void commit(Store store) throws InterruptedException {
        commit(store, List.of(this));
    }

    /**
     * Commits the plans of several services. A step is skipped if its service's spec has changed since the step was
     * planned, because the spec change triggers a new plan.
     */
    public static void commit(Store store, List<ServicePlan> plans) throws InterruptedException {
        List<Step> all = plans.stream().flatMap(plan -> plan.steps.stream()).toList();
        Batches.update(store, all, Step::changeCount, ServicePlan::applyStep);
        List<RunChanges> runs =
                plans.stream().flatMap(plan -> plan.runChanges.stream()).toList();
        Batches.update(store, runs, ServicePlan::applyRunChanges);
    }

    private static Optional<Service> findWithSameSpec(View view, Service planned) {
        return view.services()
                .get(planned.getId())
                .filter(current -> current.getSpecVersion().equals(planned.getSpecVersion()));
    }

    private static void applyRunChanges(Transaction tx, RunChanges changes) {
        findWithSameSpec(tx, changes.service()).ifPresent(job -> {
            JobStatus.Builder status = job.getJobStatus().toBuilder().clearRuns();
            for (JobRun run : job.getJobStatus().getRunsList()) {
                if (!changes.dropped().contains(run.getNumber())) {
                    status.addRuns(changes.withResult(run));
                }
            }
            tx.update(job.toBuilder().setJobStatus(status).build());
        });
    }

    private static void applyStep(Transaction tx, Step step) {
        if (findWithSameSpec(tx, step.service()).isEmpty()) {
            return;
        }
        for (Task task : step.tasksToStop()) {
            tx.tasks()
                    .get(task.getId())
                    .filter(current -> isDesiredStateBefore(current, step.desiredState())
                            || step.keepContainers() && !current.getResting())
                    .ifPresent(current -> tx.update(current.toBuilder()
                            .setDesiredState(
                                    isDesiredStateBefore(current, step.desiredState())
                                            ? step.desiredState()
                                            : current.getDesiredState())
                            .setResting(step.keepContainers())
                            .build()));
        }
        step.tasksToCreate().forEach(tx::create);
    }
}
