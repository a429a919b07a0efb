package org.skep.stacks;

import com.google.protobuf.Message;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.control.server.service.ServiceSpecUpdater;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.control.status.ServiceState;
import org.skep.control.status.ServiceStatus;
import org.skep.control.status.SlotStatus;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.revision.ReleaseRecord;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Decides the result of one release from the services that the release has changed. Not thread-safe. */
final class ReleaseTracker {
    private final DeploymentTracker tracker = new DeploymentTracker(DeploymentTracker.Options.DEFAULT);
    private final Set<String> observed = new HashSet<>();
    private final Map<StackObjects.Key, Message> after;
    private final Map<StackObjects.Key, Message> replaced;

    ReleaseTracker(ReleaseRecord record) {
        this.after = StackObjects.of(record.getAfter());
        this.replaced = StackObjects.of(record.getReplaced());
    }

    /** @param reason why the release failed */
    record Verdict(StackRelease.Result result, String reason, List<String> failedTaskIds) {

        Verdict with(StackRelease.Result newResult, String newReason) {
            return new Verdict(newResult, newReason, failedTaskIds);
        }
    }

    /** Returns empty while the release is in progress. */
    Optional<Verdict> evaluate(Revision revision, View view, Instant now) {
        List<ServiceState> services = revision.getRelease().getChangedServicesList().stream()
                .flatMap(name -> view.services().named(name).stream())
                .filter(service -> !hasLaterUpdate(service, view))
                .map(service -> stateOf(service, view, now))
                .toList();
        for (ServiceState service : services) {
            // These failures are final, so the release does not wait for the other services.
            if (service.paused() || service.rolledBack()) {
                String message = service.paused() ? service.reason() : service.rollbackReason();
                return failed(service.name() + ": " + message, service.lastFailure().stream());
            }
        }
        observed.stream()
                .filter(name -> view.services()
                        .named(name)
                        .filter(service -> !hasLaterUpdate(service, view))
                        .isEmpty())
                .forEach(tracker::forget);
        services.forEach(service -> observed.add(service.name()));
        observed.addAll(tracker.missingDependencies());
        Set<String> members = services.stream().map(ServiceState::name).collect(Collectors.toSet());
        services.forEach(service -> tracker.observe(Goal.CHANGED, service, now));
        observed.stream()
                .filter(name -> !members.contains(name))
                .flatMap(name -> view.services().named(name).stream())
                .forEach(dependency -> tracker.observe(Goal.DEPENDENCY, stateOf(dependency, view, now), now));
        DeploymentStatus status = tracker.status(now);
        List<ServiceStatus> causes = status.causes().stream()
                .filter(cause -> members.contains(cause.name()) && !isStoppedOnPurpose(cause.serviceState(), view))
                .toList();
        if (!causes.isEmpty()) {
            return failed(
                    causes.stream()
                            .map(cause -> cause.name() + ": " + cause.reason())
                            .collect(Collectors.joining("; ")),
                    causes.stream().flatMap(cause -> cause.failedTask().stream()));
        }
        // A task can fail an update until the update has ended.
        return status.succeeded() && services.stream().noneMatch(ServiceState::updating)
                ? Optional.of(new Verdict(
                        ReleaseHistory.isOverwritten(revision, view)
                                ? StackRelease.Result.SUPERSEDED
                                : StackRelease.Result.SUCCEEDED,
                        "",
                        List.of()))
                : Optional.empty();
    }

    /** Whether the release's update has completed, so that the service's status belongs to another update. */
    private boolean hasLaterUpdate(Service service, View view) {
        if (!SpecsInUse.isUnfinished(service)
                && !SpecsInUse.isRollback(service.getUpdateStatus().getState())) {
            return false;
        }
        ServiceSpec stable =
                StackObjects.withNetworkNames(SpecsInUse.stable(service).getSpec(), view);
        StackObjects.Key key = StackObjects.Key.service(Names.of(service));
        Object released = after.get(key);
        if (replaced.get(key) instanceof ServiceSpec old) {
            return StackObjects.settingsDiffer(stable, old)
                    || !ServiceSpecUpdater.tasksDiffer(stable, (ServiceSpec) released);
        }
        // The release has begun no update, so only a running task shows that its change works.
        return stable.equals(released)
                && view.tasks().ofService(service.getId()).stream()
                        .anyMatch(task -> task.getStatus().getState() == TaskState.RUNNING);
    }

    /** Whether no task has failed, and a task waits for an operation on its volume, a drain or a reboot. */
    private static boolean isStoppedOnPurpose(ServiceState service, View view) {
        DrainRules drains = new DrainRules(view);
        return service.lastFailure().isEmpty()
                && service.slots().stream()
                        .filter(slot -> !slot.runs())
                        .map(SlotStatus::task)
                        .anyMatch(task -> new VolumeUse(view).findHold(task).isPresent()
                                || drains.isDrained(task.getDrainedNodeId())
                                || drains.isDrained(task.getNodeId()));
    }

    private static ServiceState stateOf(Service service, View view, Instant now) {
        return ServiceState.of(service, view.tasks().allOfService(service.getId()), view.nodes()::get, now);
    }

    private static Optional<Verdict> failed(String reason, Stream<Task> tasks) {
        return Optional.of(new Verdict(
                StackRelease.Result.FAILED, reason, tasks.map(Task::getId).toList()));
    }
}
