package org.skep.rules;

import java.time.Instant;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.store.View;

/**
 * Evaluates service dependencies ({@code depends_on}). The result is derived from the store, so the order also applies
 * after a reboot or a leader change.
 */
public record StartOrder(View view) {

    private static final Set<TaskState> EXITED = EnumSet.of(TaskState.COMPLETE, TaskState.FAILED);

    /** Returns the unmet dependencies that prevent the task from starting, as a message. */
    public Optional<String> obstacle(Task task) {
        return view.services()
                .get(task.getServiceId())
                .flatMap(service -> obstacle(service, SpecsInUse.revisionOf(task, service), any -> true));
    }

    /**
     * Like {@link #obstacle}, for a task that starts a little later, when a crashing dependency has ended again.
     *
     * @param revision the service with the specification of that task
     */
    public Optional<String> obstacleForReplacement(Service service, Service revision, Instant now) {
        return obstacle(
                service,
                revision,
                task -> task.getCrashLoop().getFailures() == 0
                        || task.getStatus().getState() == TaskState.RUNNING
                                && !now.isBefore(SlotHealthRules.stableAt(
                                        task,
                                        view.services().get(task.getServiceId()).orElseThrow())));
    }

    /** A revision that has run before waits neither for a job's next execution nor for a dependency's update. */
    private Optional<String> obstacle(Service service, Service revision, Predicate<Task> isReliable) {
        boolean isNew =
                SpecsInUse.isUnfinished(service) && revision.getSpecVersion().equals(service.getSpecVersion());
        boolean restarts =
                !isNew && ProgramHistory.hasStarted(service, revision.getSpec().getTask());
        List<String> unmet = revision.getSpec().getDependsOnList().stream()
                .filter(dependency -> view.services()
                        .named(dependency.getService())
                        .filter(required -> !isMet(dependency.getCondition(), required, restarts, isReliable))
                        .isPresent())
                .map(StartOrder::describe)
                .toList();
        return Optional.of("waits until " + String.join(" and ", unmet)).filter(message -> !unmet.isEmpty());
    }

    /** Returns whether the service's current specification has run to completion. */
    public boolean hasCompleted(Service service) {
        return !UpdateHolds.isHeld(service)
                && minSlots(service.getSpec()) > 0
                && completed(view.tasks().ofService(service.getId()), service);
    }

    private static String describe(ServiceDependency dependency) {
        return dependency.getService()
                + switch (dependency.getCondition()) {
                    case HEALTHY -> " is healthy";
                    case COMPLETED -> " has completed";
                    default -> " has started";
                };
    }

    private boolean isMet(Condition condition, Service requiredService, boolean restarts, Predicate<Task> isReliable) {
        if (OnDemandJobs.isOnDemand(requiredService.getSpec())) {
            // The job's next run may be days away.
            return true;
        }
        Collection<Task> tasks = view.tasks().ofService(requiredService.getId());
        // During an update, only the new tasks count for a first start.
        Stream<Task> counted = tasks.stream()
                .filter(isReliable)
                .filter(task -> restarts || isUpToDate(task, requiredService) || isPaused(requiredService));
        return minSlots(requiredService.getSpec()) == 0
                || ProgramHistory.isSkipped(requiredService)
                || switch (condition) {
                    case STARTED -> counted.anyMatch(task -> isUp(task, TaskState.STARTING)) || hasFinished(tasks);
                    case HEALTHY -> counted.anyMatch(task -> isUp(task, TaskState.RUNNING));
                    case COMPLETED -> restarts || completed(tasks, requiredService);
                    case UNRECOGNIZED -> true;
                };
    }

    /** Returns the minimum number of slots of a service. */
    private static long minSlots(ServiceSpec spec) {
        return switch (spec.getModeCase()) {
            case REPLICATED -> spec.getReplicated().getReplicas();
            case REPLICATED_JOB -> spec.getReplicatedJob().getTotalCompletions();
            default -> 1;
        };
    }

    /** Returns whether the task is at least in {@code minState} and has not ended. */
    private boolean isUp(Task task, TaskState minState) {
        TaskState state = task.getStatus().getState();
        return isActive(task)
                && state.getNumber() >= minState.getNumber()
                && state.getNumber() <= TaskState.RUNNING_VALUE
                && view.nodes()
                        .get(task.getNodeId())
                        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
                        .filter(node -> !StaleStatus.test(task, node))
                        .isPresent();
    }

    private static boolean isActive(Task task) {
        return task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE;
    }

    private static boolean isPaused(Service service) {
        UpdateState update = service.getUpdateStatus().getState();
        return update == UpdateState.PAUSED || update == UpdateState.ROLLBACK_PAUSED;
    }

    /**
     * Returns whether the task belongs to the job's current iteration, or matches the service's current spec. The old
     * tasks of a held service count too, because the hold can last until the next deploy.
     */
    private boolean isUpToDate(Task task, Service service) {
        if (UpdateHolds.isHeld(service)) {
            return true;
        }
        return service.hasJobStatus()
                ? task.getJobIteration().equals(service.getJobStatus().getJobIteration())
                : !Outdated.test(task, service, view.nodes()::get);
    }

    /** Returns whether a service's tasks have exited and none of them will run again. */
    private static boolean hasFinished(Collection<Task> tasks) {
        return tasks.stream().noneMatch(task -> isActive(task) && !completed(task))
                && tasks.stream().map(task -> task.getStatus().getState()).anyMatch(EXITED::contains);
    }

    /** Returns whether every slot of the service, or every node of a global service, has a completed task. */
    private boolean completed(Collection<Task> tasks, Service service) {
        boolean global = service.getSpec().hasGlobal() || service.getSpec().hasGlobalJob();
        Map<String, Boolean> completedBySlot = tasks.stream()
                // The task of a stopped service runs again when the service starts.
                .filter(task ->
                        task.getDesiredState() != TaskState.REMOVE && !task.getResting() && isUpToDate(task, service))
                .collect(Collectors.toMap(
                        task -> global ? task.getNodeId() : Long.toString(task.getSlot()),
                        StartOrder::completed,
                        Boolean::logicalOr));
        return completedBySlot.size() >= minSlots(service.getSpec()) && !completedBySlot.containsValue(false);
    }

    /**
     * Returns whether the task completed its work. A service task that exits with status 0 because its host or engine
     * stopped does not count.
     */
    private static boolean completed(Task task) {
        return task.getStatus().getState() == TaskState.COMPLETE
                && (task.hasJobIteration() || !task.getStatus().getDisrupted());
    }
}
