package org.skep.orchestrator.restart;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.skep.orchestrator.plan.Predecessors;
import org.skep.orchestrator.plan.RestartRules;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.TaskFactory;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.Outdated;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Replaces tasks that have ended or whose node is down or drained, and leaves one active task in each slot. */
public final class RestartSupervisor {

    private RestartSupervisor() {}

    public static void reconcileSlot(ServicePlan plan, Slot slot) {
        Service service = plan.service();
        if (!keepsOldTask(plan, slot)) {
            reconcileTasks(plan, slot, service);
            return;
        }
        // A new task and the old task beside it are restarted independently, each in its own revision.
        List<Task> newTasks = slot.tasks().stream()
                .filter(task -> task.getSpecVersion().equals(service.getSpecVersion()))
                .toList();
        reconcileTasks(plan, new Slot(slot.key(), newTasks), service);
        reconcileTasks(plan, slot.without(newTasks), plan.stableService());
    }

    /** Stops a task and starts its replacement afterwards, unless the slot already has a replacement.
     *
     * @param imageNodeIds the nodes that the replacement prefers; empty for all
     */
    public static void replace(ServicePlan plan, Slot slot, Task task, List<String> imageNodeIds) {
        replaceTasks(plan, slot, SpecsInUse.revisionOf(task, plan.service()), List.of(task), imageNodeIds);
    }

    /** Except for a canary, a new task that runs has replaced the old task of its slot. */
    private static boolean keepsOldTask(ServicePlan plan, Slot slot) {
        Service service = plan.service();
        return CheckedUpdates.isUnpromoted(service)
                || SpecsInUse.keepsOldTasks(service)
                        && slot.activeTasks().stream()
                                .noneMatch(task -> isRunningAndUpToDate(task, service, plan.view()));
    }

    /** @param service has the specification that the tasks must run */
    private static void reconcileTasks(ServicePlan plan, Slot slot, Service service) {
        List<Task> active = slot.activeTasks();
        List<Task> toReplace =
                active.stream().filter(task -> needsReplacement(task, plan)).toList();
        if (!toReplace.isEmpty()) {
            replaceTasks(plan, slot, service, toReplace, List.of());
        } else if (active.size() > 1) {
            stopSurplus(plan, service, active);
        }
    }

    /** A task that ends during its restart delay is not replaced until the delay has elapsed. */
    private static boolean needsReplacement(Task task, ServicePlan plan) {
        return TaskStates.hasEnded(task) && !isInRestartDelay(task, plan.now())
                || TaskStates.isDisplaced(task, plan.view());
    }

    private static boolean isInRestartDelay(Task task, Instant now) {
        return task.getDesiredState() == TaskState.READY
                && now.isBefore(Times.instant(task.getCrashLoop().getNextTry()));
    }

    private static void replaceTasks(
            ServicePlan plan, Slot slot, Service service, List<Task> toReplace, List<String> imageNodeIds) {
        Task newest = toReplace.getLast();
        boolean alreadyReplaced = slot.activeTasks().stream()
                .anyMatch(task -> !toReplace.contains(task)
                        && !Outdated.test(task, service, plan.view().nodes()::get));
        boolean restart = RestartRules.shouldRestart(newest, slot) || new VolumeUse(plan.view()).mustStop(newest);
        if (alreadyReplaced || !restart) {
            toReplace.forEach(task -> plan.setDesiredState(task, TaskState.SHUTDOWN));
        } else {
            plan.replace(
                    toReplace,
                    newReplacement(plan, slot, service, toReplace).toBuilder()
                            .addAllImageNodeIds(imageNodeIds)
                            .build());
        }
    }

    /**
     * Creates the replacement task. The desired state is READY if the replacement must wait for a restart delay or for
     * old tasks to stop; otherwise the replacement starts at once.
     */
    private static Task newReplacement(ServicePlan plan, Slot slot, Service service, List<Task> toReplace) {
        Task newest = toReplace.getLast();
        Task.Builder replacement =
                TaskFactory.newTask(service, slot.key(), TaskState.READY, plan.view(), plan.now()).toBuilder();
        // During a start-first update or a canary, the slot has another active task with its own anonymous volumes.
        replacement.setPredecessorId(Predecessors.forReplacementOf(toReplace.get(0)));
        if (TaskStates.hasEnded(newest) && !TaskStates.isDisplaced(newest, plan.view())) {
            replacement.setCrashLoop(RestartBackoff.nextCrashLoop(newest, replacement.build(), plan.now()));
        }
        Stream.of(newest.getNodeId(), newest.getDrainedNodeId())
                .filter(new DrainRules(plan.view())::isDrained)
                .findFirst()
                .ifPresent(replacement::setDrainedNodeId);
        boolean slotIsFree = Slot.allTasks(plan.service(), plan.view(), slot.key())
                .filter(task -> toReplace.contains(task) || !TaskStates.isActive(task))
                .allMatch(task -> TaskStates.hasReleasedSlot(task, plan.view()));
        return slotIsFree && !isInRestartDelay(replacement.build(), plan.now())
                ? TaskStates.withStartRequested(replacement.build())
                : replacement.build();
    }

    /**
     * Once an up-to-date task is running, stops the slot's other tasks. Slots with a move in progress are left to
     * the task mover.
     */
    private static void stopSurplus(ServicePlan plan, Service service, List<Task> active) {
        if (active.stream().anyMatch(Task::hasRelocation)) {
            return;
        }
        active.stream()
                .filter(task -> isRunningAndUpToDate(task, service, plan.view()))
                .reduce((older, newer) -> newer)
                // A secret of the old revision has changed, so no task matches. The newer tasks are replaced canaries.
                .or(() -> active.stream()
                        .filter(task -> !service.equals(plan.service()) && TaskStates.isRunning(task))
                        .min(LogPosition.OLDEST_TASK_FIRST))
                .ifPresent(kept -> active.stream()
                        .filter(task -> task != kept)
                        .forEach(task -> plan.setDesiredState(task, TaskState.SHUTDOWN)));
    }

    public static boolean isRunningAndUpToDate(Task task, Service service, View view) {
        return TaskStates.isRunning(task) && !Outdated.test(task, service, view.nodes()::get);
    }
}
