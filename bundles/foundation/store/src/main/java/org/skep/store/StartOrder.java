package org.skep.store;

import java.time.Instant;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.OnDemandJobs;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateHolds;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.placement.Outdated;
import org.skep.protocol.placement.SlotHealthRules;
import org.skep.protocol.placement.StaleStatus;

/**
 * Evaluates service dependencies ({@code depends_on}). The result is derived from the store, so the order also applies
 * after a reboot or a leader change.
 */
public record StartOrder(View view) {

    private static final Set<TaskState> EXITED = EnumSet.of(TaskState.COMPLETE, TaskState.FAILED);

    /** Returns the unmet dependencies that prevent the service's tasks from starting, as a message. */
    public Optional<String> obstacle(String serviceId) {
        return obstacle(serviceId, task -> true);
    }

    /** Like {@link #obstacle}, for a task that starts a little later, when a crashing dependency has ended again. */
    public Optional<String> obstacleForReplacement(String serviceId, Instant now) {
        return obstacle(
                serviceId,
                task -> task.getCrashLoop().getFailures() == 0
                        || task.getStatus().getState() == TaskState.RUNNING
                                && !now.isBefore(SlotHealthRules.stableAt(
                                        task,
                                        view.services().get(task.getServiceId()).orElseThrow())));
    }

    private Optional<String> obstacle(String serviceId, Predicate<Task> isReliable) {
        List<String> unmet = view.services().get(serviceId).stream()
                .flatMap(service -> service.getSpec().getDependsOnList().stream())
                .filter(dependency -> view.services()
                        .named(dependency.getService())
                        .filter(requiredService ->
                                !isMet(dependency.getCondition(), revisionFor(serviceId, requiredService), isReliable))
                        .isPresent())
                .map(StartOrder::describe)
                .toList();
        return Optional.of("waits until " + String.join(" and ", unmet)).filter(message -> !unmet.isEmpty());
    }

    /** Pre-start steps can take an hour. Meanwhile, a service that ran beside the old tasks may restart beside them. */
    private Service revisionFor(String dependentId, Service required) {
        Service dependent = view.services().get(dependentId).orElseThrow();
        boolean ranBefore = !dependent.hasJobStatus()
                && (!SpecsInUse.isUpdating(dependent) || UpdateHolds.isHeld(dependent))
                && Times.instant(dependent.getMeta().getCreatedAt())
                        .isBefore(Times.instant(required.getUpdateStatus().getStartedAt()));
        return ranBefore && PreStartSteps.isBlocking(required) && !UpdateHolds.isHeld(required)
                ? SpecsInUse.stable(required)
                : required;
    }

    private static String describe(ServiceDependency dependency) {
        return dependency.getService()
                + switch (dependency.getCondition()) {
                    case HEALTHY -> " is healthy";
                    case COMPLETED -> " has completed";
                    default -> " has started";
                };
    }

    private boolean isMet(Condition condition, Service requiredService, Predicate<Task> isReliable) {
        if (OnDemandJobs.isOnDemand(requiredService.getSpec())) {
            // The job's next run may be days away.
            return true;
        }
        Collection<Task> tasks = view.tasks().ofService(requiredService.getId());
        return minSlots(requiredService.getSpec()) == 0
                || switch (condition) {
                    case STARTED ->
                        tasks.stream()
                                        .filter(isReliable)
                                        .anyMatch(task -> isUp(task, TaskState.STARTING, requiredService))
                                || hasFinished(tasks);
                    case HEALTHY ->
                        tasks.stream()
                                .filter(isReliable)
                                .anyMatch(task -> isUp(task, TaskState.RUNNING, requiredService));
                    case COMPLETED -> completed(tasks, requiredService);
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

    /**
     * Returns whether the task is at least in {@code minState} and has not ended. During an update only the new tasks
     * count. If the update is paused, the remaining old tasks count too.
     */
    private boolean isUp(Task task, TaskState minState, Service service) {
        TaskState state = task.getStatus().getState();
        return isActive(task)
                && state.getNumber() >= minState.getNumber()
                && state.getNumber() <= TaskState.RUNNING_VALUE
                && (isUpToDate(task, service) || isPaused(service))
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
                .filter(task -> task.getDesiredState() != TaskState.REMOVE && isUpToDate(task, service))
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
