package org.skep.control.status;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.JobRun;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.rules.ConstraintRejection;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.Outdated;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.VolumeUse;

/** Groups the tasks of a service by slot and determines the status ({@link SlotStatus}) of each slot. */
final class SlotEvaluator {

    /** How long the orchestrator may take to react to the end of a task. */
    private static final Duration ORCHESTRATOR_DELAY = Duration.ofSeconds(2);

    /** How long a task may wait for the same reason, such as a lack of resources, before its slot counts as stuck. */
    static final Duration PENDING_TIMEOUT = Duration.ofSeconds(10);

    /** The number of consecutive early exits that count as a crash loop. */
    private static final int CRASH_LOOP_THRESHOLD = 3;

    /**
     * The maximum number of attempts that a job gets before the job counts as stuck, even if the restart policy allows
     * more.
     */
    private static final int MAX_JOB_ATTEMPTS = 6;

    /**
     * How long a node may report the same reason for not preparing a task, such as an unresponsive engine, before the
     * slot counts as stuck.
     */
    private static final Duration PREPARE_TIMEOUT = Duration.ofMinutes(1);

    /** A task that exits sooner than this after its start counts toward a crash loop. */
    private static final Duration MIN_STABLE_RUNTIME = Duration.ofSeconds(10);

    private static final Comparator<Task> OLDEST_FIRST = LogPosition.OLDEST_TASK_FIRST
            .thenComparingLong(task -> task.getMeta().getVersion().getIndex())
            .thenComparing(Task::getId);

    private final Service service;
    private final Function<String, Optional<Node>> nodes;
    private final Instant now;
    private final TaskExplainer explainer;

    /** The iteration of a job that is evaluated. If runs of an on-demand job are active, the newest of these runs. */
    private final long iteration;

    SlotEvaluator(Service service, Function<String, Optional<Node>> nodes, Instant now) {
        this.service = service;
        this.nodes = nodes;
        this.now = now;
        this.explainer = new TaskExplainer(service, nodes);
        long newest = service.getJobStatus().getJobIteration().getIndex();
        this.iteration =
                OnDemandJobs.newestActiveRun(service).map(JobRun::getNumber).orElse(newest);
    }

    List<SlotStatus> evaluate(Collection<Task> tasks) {
        Map<String, List<Task>> tasksBySlot = tasks.stream()
                .filter(task -> !PreStartSteps.isStep(task))
                .filter(task -> !ServiceState.isJob(service) || isOfCurrentIteration(task))
                .sorted(OLDEST_FIRST.reversed())
                .collect(Collectors.groupingBy(this::slotId));
        boolean updatesOthers = SpecsInUse.isUpdating(service) && tasks.stream().anyMatch(VolumeUse::isLive);
        Stream<SlotStatus> slots = tasksBySlot.entrySet().stream()
                .map(slot -> evaluateSlot(slot.getKey(), slot.getValue(), updatesOthers))
                .sorted(Comparator.<SlotStatus>comparingLong(slot -> slot.task().getSlot())
                        .thenComparing(SlotStatus::name));
        Stream<SlotStatus> steps = tasks.stream()
                .filter(task -> PreStartSteps.isStep(task) && isDesired(task) && TaskStatuses.isLive(task))
                .map(this::evaluatePreStartStep);
        return Stream.concat(steps, slots).toList();
    }

    /** A step never counts as a replica, but a step that cannot start makes the service stuck. */
    private SlotStatus evaluatePreStartStep(Task task) {
        List<Task> tasks = List.of(task);
        Phase phase = phase(task, tasks) == Phase.STUCK ? Phase.STUCK : Phase.UNDER_WAY;
        return new SlotStatus(
                TaskNames.place(task), TaskNames.of(task), task, false, phase, explainer.explain(task, tasks));
    }

    private String slotId(Task task) {
        return ServiceState.isGlobal(service) ? task.getNodeId() : String.valueOf(task.getSlot());
    }

    /** Each update starts a new iteration of a job. */
    private boolean isOfCurrentIteration(Task task) {
        return task.getJobIteration().getIndex() == iteration;
    }

    private SlotStatus evaluateSlot(String id, List<Task> newestFirst, boolean updatesOthers) {
        List<Task> currentTasks = newestFirst.stream().filter(this::isCurrent).toList();
        // The sort is stable, so the newest task wins a tie.
        Task task = currentTasks.stream()
                .sorted(Comparator.comparingInt(SlotEvaluator::preferenceOrder))
                .findFirst()
                // An outdated task that still runs may be older than a stopped task, such as an aborted canary.
                .or(() -> newestFirst.stream()
                        .filter(other -> isDesired(other) && TaskStatuses.isLive(other))
                        .findFirst())
                .orElse(newestFirst.get(0));
        // An update continues beside a slot that has no node, and then decides the result.
        boolean awaitsUpdate = updatesOthers
                && task.getStatus().getState() == TaskState.PENDING
                && newestFirst.stream().noneMatch(VolumeUse::isLive);
        String suffix = ServiceState.isGlobal(service) ? explainer.hostname(id) : id;
        return new SlotStatus(
                id,
                service.getSpec().getAnnotations().getName() + "." + suffix,
                task,
                !currentTasks.isEmpty(),
                currentTasks.isEmpty()
                        ? phaseWithoutTask(task)
                        : awaitsUpdate ? Phase.UNDER_WAY : phase(task, currentTasks),
                explainer.explain(task, newestFirst));
    }

    /**
     * Returns the phase of a slot without a current task. The slot is stuck if the slot's task was stopped or was lost
     * with the node, and the restart policy does not replace the task.
     */
    private Phase phaseWithoutTask(Task newest) {
        RestartPolicy policy = newest.getSpec().getRestart();
        boolean abandoned = service.getSpec().getReplicated().getReplicas() > 0
                && (TaskStatuses.runsOnce(newest.getSpec()) || policy.getMaxAttempts() > 0)
                && newest.getDesiredState() == TaskState.SHUTDOWN
                && !newest.getResting()
                && !Outdated.test(newest, service, nodes)
                && hasLasted(newest, PENDING_TIMEOUT);
        return abandoned ? Phase.STUCK : Phase.UNDER_WAY;
    }

    /**
     * Returns the newest task that failed or is unhealthy. Ignores tasks of earlier specifications unless
     * {@code includeOutdated} is set.
     */
    Optional<Task> lastFailure(Collection<Task> tasks, boolean includeOutdated) {
        return tasks.stream()
                .filter(task -> hasExited(task) && !isCompleted(task)
                        || TaskStatuses.isUnhealthy(task)
                        || task.getPreStartTimedOut())
                .filter(task -> includeOutdated
                        || isCurrent(task) && (!ServiceState.isJob(service) || isOfCurrentIteration(task)))
                .max(OLDEST_FIRST);
    }

    /** Whether the task has completed successfully and is not restarted. */
    private boolean isCompleted(Task task) {
        TaskStatus status = task.getStatus();
        return status.getState() == TaskState.COMPLETE
                && (ServiceState.isJob(service) || TaskStatuses.runsOnce(task.getSpec()) && !status.getDisrupted());
    }

    /** Orders running tasks first, then starting tasks, then tasks that have exited. */
    private static int preferenceOrder(Task task) {
        return hasExited(task) ? 2 : task.getStatus().getState() == TaskState.RUNNING ? 0 : 1;
    }

    /** Whether the task matches the current specification, is not being stopped, and has an available node. */
    private boolean isCurrent(Task task) {
        boolean present = task.getDesiredState() != TaskState.REMOVE && (isDesired(task) || hasExited(task));
        return present
                && (ServiceState.isJob(service) || !Outdated.test(task, service, nodes))
                && (isCompleted(task) || isNodeAvailable(task));
    }

    /**
     * Whether the task is unassigned or its node is usable. A drained node is not usable for a task that has exited,
     * because the task is not replaced on that node.
     */
    private boolean isNodeAvailable(Task task) {
        return task.getNodeId().isEmpty()
                || nodes.apply(task.getNodeId())
                        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                        .filter(node ->
                                !hasExited(task) || node.getSpec().getAvailability() != NodeSpec.Availability.DRAIN)
                        .isPresent();
    }

    /**
     * Whether the task should still run. The comparison includes COMPLETE, which is the desired state of a job's task.
     */
    private static boolean isDesired(Task task) {
        return task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE;
    }

    /** Whether the task ended without being stopped by the orchestrator. */
    private static boolean hasExited(Task task) {
        return switch (task.getStatus().getState()) {
            case COMPLETE, FAILED, REJECTED -> true;
            default -> false;
        };
    }

    private Phase phase(Task task, List<Task> slotTasks) {
        TaskStatus status = task.getStatus();
        if (isCompleted(task) || !ServiceState.isJob(service) && status.getState() == TaskState.RUNNING) {
            return Phase.CONVERGED;
        }
        if (TaskStatuses.waitsForDependency(task)) {
            // A waiting task is never stuck. If the dependency makes no progress, the dependency is reported as stuck
            // instead.
            return Phase.UNDER_WAY;
        }
        boolean stuck;
        if (hasExited(task)) {
            // If the task is still desired to run, the orchestrator will replace it, so only repeated failures count as
            // stuck. Otherwise the restart policy allows no replacement.
            stuck = isDesired(task)
                    ? isCrashLooping(task, slotTasks) || isRepeatedlyRejected(slotTasks)
                    : hasLasted(task, ORCHESTRATOR_DELAY);
        } else {
            boolean blocked =
                    (!status.getErr().isEmpty() && status.getWaitsFor().isEmpty() && hasLasted(task, PENDING_TIMEOUT))
                            || TaskStatuses.isUnhealthy(task)
                            || cannotPrepare(task);
            // A running task of a job may still complete.
            stuck = status.getState() != TaskState.RUNNING
                    && (blocked || isCrashLooping(task, slotTasks) || isRepeatedlyRejected(slotTasks));
        }
        return stuck ? Phase.STUCK : Phase.UNDER_WAY;
    }

    /** Whether the node has reported for too long that it cannot prepare the task. A slow image pull does not count. */
    private boolean cannotPrepare(Task task) {
        TaskStatus status = task.getStatus();
        return status.getState() == TaskState.PREPARING
                && status.getReason() == TaskStatus.Reason.BLOCKED
                && hasLasted(task, PREPARE_TIMEOUT);
    }

    private boolean isCrashLooping(Task task, List<Task> slotTasks) {
        long limit = ServiceState.isJob(service)
                ? Math.max(
                        CRASH_LOOP_THRESHOLD,
                        Math.min(task.getSpec().getRestart().getMaxAttempts() + 1, MAX_JOB_ATTEMPTS))
                : CRASH_LOOP_THRESHOLD;
        return task.getCrashLoop().getFailures() >= limit
                || slotTasks.stream()
                                .filter(other -> other != task)
                                .limit(limit)
                                .filter(this::exitedEarly)
                                .count()
                        == limit;
    }

    /**
     * Whether the last two ended tasks were rejected with the same error, so that the next task would be rejected too.
     */
    private static boolean isRepeatedlyRejected(List<Task> slotTasks) {
        List<Task> ended = slotTasks.stream()
                .filter(task -> !TaskStatuses.isLive(task))
                .limit(2)
                .toList();
        List<TaskStatus> last = ended.stream().map(Task::getStatus).toList();
        return last.size() == 2
                && last.stream().allMatch(status -> status.getState() == TaskState.REJECTED && !status.getDisrupted())
                && !last.get(0).getErr().isEmpty()
                && !ConstraintRejection.test(ended.get(0))
                && last.get(0).getErr().equals(last.get(1).getErr());
    }

    /** Whether the task exited soon after its start. For a job, every exit counts, however long the task ran. */
    private boolean exitedEarly(Task task) {
        TaskStatus status = task.getStatus();
        boolean soon = ServiceState.isJob(service)
                || !status.hasRunningSince()
                || stateSince(task)
                        .isBefore(Times.instant(status.getRunningSince()).plus(MIN_STABLE_RUNTIME));
        return hasExited(task) && soon && !status.getDisrupted() && !ConstraintRejection.test(task);
    }

    static Instant stateSince(Task task) {
        TaskStatus status = task.getStatus();
        return Times.instant(status.hasAppliedAt() ? status.getAppliedAt() : status.getTimestamp());
    }

    /** Whether the task's state and the service have both been unchanged for the given time. */
    private boolean hasLasted(Task task, Duration duration) {
        Instant changed = Times.instant(service.getMeta().getUpdatedAt());
        Instant begin = stateSince(task).isBefore(changed) ? changed : stateSince(task);
        return !now.isBefore(begin.plus(duration));
    }
}
