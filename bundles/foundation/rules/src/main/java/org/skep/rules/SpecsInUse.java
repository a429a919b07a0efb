package org.skep.rules;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.protocol.LogPosition;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Decides which specifications of services serve, and which specifications a rollback needs. */
public final class SpecsInUse {
    private static final TableIndex<Revision> UNCONFIRMED_RELEASES =
            TableIndex.matching(revision -> revision.hasRecord() && !hasSucceeded(revision));

    private SpecsInUse() {}

    /** Whether an update is waiting, in progress or paused. */
    public static boolean isUnfinished(Service service) {
        UpdateState state = service.getUpdateStatus().getState();
        return service.hasRetainedSpec()
                || CheckedUpdates.isUnpromoted(service)
                || service.hasPreviousSpec() && (state == UpdateState.UPDATING || state == UpdateState.PAUSED);
    }

    /** Whether the old tasks restart in their own revision, because the update must not replace them now. */
    public static boolean keepsOldTasks(Service service) {
        return isOnTrial(service)
                || isUnfinished(service)
                        && (service.getUpdateStatus().getState() == UpdateState.PAUSED
                                || service.getUpdateStatus().getHeldBack());
    }

    private static boolean isOnTrial(Service service) {
        return service.hasRetainedSpec()
                || CheckedUpdates.isUnpromoted(service)
                || service.getUpdateStatus().getImage().getMissing();
    }

    /**
     * Whether all tasks have run the current specification for the monitoring period. Commands return then, possibly
     * before the leader ends the update.
     */
    public static boolean hasTakenOver(View view, Service service) {
        UpdateConfig config = service.getSpec().getUpdate();
        Instant latestStart = service.getUpdateStatus().hasCompletedAt()
                ? Instant.MAX
                : Instant.now()
                        .minus(Times.duration((config.hasMonitor() ? config : ServiceDefaults.UPDATE).getMonitor()));
        // The new tasks of a paused update can recover and replace all old tasks.
        return !isOnTrial(service)
                && (!keepsOldTasks(service) || hasAllTasks(view, service))
                && !service.getUpdateStatus().hasChecks()
                && view.tasks().ofService(service.getId()).stream()
                        .filter(task -> task.getDesiredStateValue() <= TaskState.RUNNING_VALUE)
                        .allMatch(task -> task.getStatus().getState() == TaskState.RUNNING
                                && !Times.instant(task.getStatus().getRunningSince())
                                        .isAfter(latestStart)
                                && !Outdated.test(task, service, view.nodes()::get));
    }

    /** Whether the services of a stack's newest release all work, whichever result the leader has recorded so far. */
    public static boolean isServing(View view, Revision revision) {
        StackRelease release = revision.getRelease();
        boolean mayRollBack = release.getResult() == StackRelease.Result.ROLLED_BACK
                || release.getResult() == StackRelease.Result.IN_PROGRESS
                        && revision.getStack().getRollbackOnFailure();
        return hasSucceeded(revision) || !mayRollBack && changedServicesWork(view, revision);
    }

    /** Whether the services that a release has changed run its specifications. The release may be a rollback. */
    public static boolean changedServicesWork(View view, Revision revision) {
        return revision.getRelease().getChangedServicesList().stream()
                .flatMap(name -> view.services().named(name).stream())
                .allMatch(service -> hasAllTasks(view, service)
                        && hasTakenOver(view, service)
                        && !wasRolledBack(view, service, revision));
    }

    private static boolean wasRolledBack(View view, Service service, Revision release) {
        LogPosition start = LogPosition.created(release.getMeta());
        return isRollback(service.getUpdateStatus().getState())
                || Revisions.of(view, service.getId()).stream()
                        .anyMatch(change ->
                                change.getRollbackTo() != 0 && start.isBefore(LogPosition.created(change.getMeta())));
    }

    private static boolean hasSucceeded(Revision revision) {
        return revision.getRollbackTo() != 0
                || revision.getRelease().getResult() == StackRelease.Result.SUCCEEDED
                || !revision.hasRelease();
    }

    /** Whether all replicas exist, or the job's execution has completed. */
    public static boolean hasAllTasks(View view, Service service) {
        ServiceSpec spec = service.getSpec();
        Collection<Task> tasks = view.tasks().ofService(service.getId());
        if (!service.hasJobStatus()) {
            return tasks.stream().noneMatch(task -> task.getDesiredStateValue() <= TaskState.RUNNING_VALUE)
                            && new StartOrder(view).hasCompleted(service)
                    || tasks.stream()
                                    .filter(task -> task.getDesiredState() == TaskState.RUNNING)
                                    .count()
                            >= (spec.hasGlobal() ? 1 : spec.getReplicated().getReplicas());
        }
        List<Task> execution = tasks.stream()
                .filter(task -> task.getDesiredStateValue() <= TaskState.COMPLETE_VALUE
                        && task.getJobIteration().equals(service.getJobStatus().getJobIteration()))
                .toList();
        return OnDemandJobs.isOnDemand(spec)
                || ProgramHistory.isSkipped(service)
                || execution.size() >= spec.getReplicatedJob().getTotalCompletions()
                        && execution.stream().allMatch(task -> task.getStatus().getState() == TaskState.COMPLETE);
    }

    /** Whether an update or a rollback is in progress. */
    public static boolean isUpdating(Service service) {
        UpdateState state = service.getUpdateStatus().getState();
        return state == UpdateState.UPDATING || state == UpdateState.ROLLBACK_STARTED;
    }

    public static boolean isRollback(UpdateState state) {
        return switch (state) {
            case ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED -> true;
            default -> false;
        };
    }

    /** Returns the service with the specification that was serving when its unfinished update began. */
    public static Service stable(Service service) {
        if (!isUnfinished(service)) {
            return service;
        }
        Service.Builder old = service.toBuilder().clearPreStart().clearHeldBy();
        return service.hasRetainedSpec() && !CheckedUpdates.isUnpromoted(service)
                ? old.setSpec(service.getRetainedSpec())
                        .setSpecVersion(service.getRetainedSpecVersion())
                        .build()
                : old.setSpec(service.getPreviousSpec())
                        .setSpecVersion(service.getPreviousSpecVersion())
                        .build();
    }

    /** Returns the service with the specification of the tasks that no update starts. */
    public static Service outsideUpdate(Service service) {
        return keepsOldTasks(service) && !service.hasJobStatus() ? stable(service) : service;
    }

    /** Returns the service with the specification of the task that replaces this task on another node. */
    public static Service revisionOf(Task task, Service service) {
        return task.getSpecVersion().equals(service.getSpecVersion()) ? service : outsideUpdate(service);
    }

    /** Returns the specification that determines the service's published ports, virtual IPs and DNS names. */
    public static ServiceSpec effective(Service service) {
        return (isOnTrial(service) ? stable(service) : service).getSpec();
    }

    /** Returns the specifications that replicas may run, oldest first. */
    public static Stream<ServiceSpec> serving(Service service) {
        return service.hasRetainedSpec() ? Stream.of(effective(service)) : required(service);
    }

    /** Like {@link #serving}, with a specification that waits for pre-start steps. */
    public static Stream<ServiceSpec> required(Service service) {
        return isUnfinished(service)
                ? Stream.of(stable(service).getSpec(), service.getSpec())
                : Stream.of(service.getSpec());
    }

    /** Returns the specifications whose objects must not be removed. */
    public static Stream<ServiceSpec> required(View view) {
        return required(view, view.services().all());
    }

    /** Like {@link #required(View)}, for some services and all releases. */
    public static Stream<ServiceSpec> required(View view, Collection<Service> services) {
        return Stream.concat(
                services.stream().flatMap(service -> required(view, service)), ofUnsuccessfulReleases(view));
    }

    /** Returns an index of services by the keys of the specifications that the services may require. */
    public static TableIndex<Service> index(Function<ServiceSpec, Stream<String>> keys) {
        return TableIndex.of(service -> required(service).flatMap(keys));
    }

    /** Like {@link #required(View)}, for one service and no release. */
    public static Stream<ServiceSpec> required(View view, Service service) {
        return mayReturn(view, service) ? required(service) : Stream.of(service.getSpec());
    }

    /** Returns the old specifications of waiting and paused updates, and of unsuccessful releases. */
    public static Stream<ServiceSpec> awaitingRollback(View view, Collection<Service> services) {
        return Stream.concat(
                services.stream()
                        .filter(SpecsInUse::keepsOldTasks)
                        .map(service -> stable(service).getSpec()),
                ofUnsuccessfulReleases(view));
    }

    private static boolean mayReturn(View view, Service service) {
        return isUnfinished(service)
                && (service.getSpec().getUpdate().getFailureAction() == UpdateConfig.FailureAction.ROLLBACK
                        || keepsOldTasks(service)
                        || !hasTakenOver(view, service));
    }

    /** Also returns the specification that the rollback of a completed update restores. */
    public static Stream<ServiceSpec> restorable(Service service) {
        return Stream.concat(
                required(service), Stream.of(service.getPreviousSpec()).filter(any -> service.hasPreviousSpec()));
    }

    /** Returns the required specifications, and those that a rollback without a revision number restores. */
    public static Stream<ServiceSpec> restorable(View view) {
        return restorable(view.services().all(), Revisions.ofAllStacks(view));
    }

    /** Like {@link #restorable(View)}, for some services and some revisions of stacks. */
    public static Stream<ServiceSpec> restorable(Collection<Service> services, Collection<Revision> releases) {
        return Stream.concat(
                services.stream().flatMap(SpecsInUse::restorable),
                releases.stream().flatMap(SpecsInUse::replacedBy));
    }

    /** Returns the specifications of a revision, and those that the revision has replaced. */
    public static Stream<ServiceSpec> inRevision(Revision revision) {
        return revision.hasSpec()
                ? Stream.of(revision.getSpec())
                : Stream.concat(revision.getStack().getServicesList().stream(), replacedBy(revision));
    }

    /** Returns the specifications that the rollbacks of unsuccessful releases restore. They name their networks. */
    public static Stream<ServiceSpec> ofUnsuccessfulReleases(View view) {
        return view.revisions().by(UNCONFIRMED_RELEASES).stream()
                .filter(revision -> !isServing(view, revision))
                .flatMap(SpecsInUse::replacedBy);
    }

    private static Stream<ServiceSpec> replacedBy(Revision release) {
        return release.getRecord().getBefore().getServicesList().stream();
    }
}
