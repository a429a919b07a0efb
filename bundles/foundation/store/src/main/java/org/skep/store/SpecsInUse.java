package org.skep.store;

import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.protocol.CheckedUpdates;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;

/** Decides which specifications of services serve, and which specifications a rollback needs. */
public final class SpecsInUse {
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
                || isUnfinished(service) && service.getUpdateStatus().getState() == UpdateState.PAUSED;
    }

    private static boolean isOnTrial(Service service) {
        return service.hasRetainedSpec()
                || CheckedUpdates.isUnpromoted(service)
                || service.getUpdateStatus().getImage().getMissing();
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
        return Stream.concat(
                view.services().all().stream().flatMap(SpecsInUse::required), ofUnsuccessfulReleases(view));
    }

    /** Also returns the specification that the rollback of a completed update restores. */
    public static Stream<ServiceSpec> restorable(Service service) {
        return Stream.concat(
                required(service), Stream.of(service.getPreviousSpec()).filter(any -> service.hasPreviousSpec()));
    }

    /** Returns the required specifications, and those that a rollback without a revision number restores. */
    public static Stream<ServiceSpec> restorable(View view) {
        return Stream.concat(
                view.services().all().stream().flatMap(SpecsInUse::restorable), ofReleases(view, any -> true));
    }

    /** Returns the specifications that the rollbacks of unsuccessful releases restore. They name their networks. */
    public static Stream<ServiceSpec> ofUnsuccessfulReleases(View view) {
        return ofReleases(
                view,
                revision -> revision.getRollbackTo() == 0
                        && revision.getRelease().getResult() != StackRelease.Result.SUCCEEDED);
    }

    /** The history outlasts a stack that Docker's client removes service by service. */
    private static Stream<ServiceSpec> ofReleases(View view, Predicate<Revision> filter) {
        Predicate<ServiceSpec> exists =
                spec -> view.services().named(spec.getAnnotations().getName()).isPresent();
        return Revisions.ofAllStacks(view).stream()
                .filter(revision -> revision.getRecord().getRevision() != 0 && filter.test(revision))
                .filter(revision ->
                        revision.getStack().getServicesList().stream().anyMatch(exists))
                .flatMap(revision -> revision.getRecord().getBefore().getServicesList().stream());
    }
}
