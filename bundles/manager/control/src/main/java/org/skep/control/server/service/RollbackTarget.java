package org.skep.control.server.service;

import java.util.function.UnaryOperator;
import org.skep.control.server.content.ContentKind;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateStatus;
import org.skep.rules.SpecsInUse;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Keeps a service's previous specification on the revision that was serving when an unfinished update began, together
 * with the changes that are independent of that update.
 */
public final class RollbackTarget {
    private RollbackTarget() {}

    /** Returns the service with the specification that a rollback of the next change must restore. */
    public static Service serving(View view, Service service) {
        Service old = withOldTasks(view, service);
        // The rotation of a secret is independent of the next change, even if the rotation has not reached all tasks.
        boolean rotating = !service.hasRetainedSpec()
                && service.getUpdateStatus().getState() == UpdateStatus.UpdateState.UPDATING
                && isRotation(old.getSpec(), service.getSpec());
        return rotating
                ? old.toBuilder()
                        .setSpec(old.getSpec().toBuilder()
                                .setTask(service.getSpec().getTask()))
                        .build()
                : old;
    }

    /** Like {@link #serving}, but a change of the rotation itself can return to the old secret. */
    static Service before(View view, Service service, ServiceSpec next) {
        return isRotation(service.getSpec(), next) ? withOldTasks(view, service) : serving(view, service);
    }

    private static Service withOldTasks(View view, Service service) {
        Service old = isPending(view, service) ? SpecsInUse.stable(service) : service;
        // A rollback must not repeat a stop.
        return old.toBuilder()
                .setSpec(ServiceDefaults.withoutStop(old.getSpec(), service.getReplicasBeforeStop()))
                .build();
    }

    private static boolean isRotation(ServiceSpec from, ServiceSpec to) {
        return !ServiceSpecUpdater.tasksDiffer(
                ContentKind.SECRET.withVersions(from, any -> ""), ContentKind.SECRET.withVersions(to, any -> ""));
    }

    public static boolean isPending(View view, Service service) {
        return SpecsInUse.isUnfinished(service) && !SpecsInUse.hasTakenOver(view, service);
    }

    static void set(Service.Builder changed, Service target) {
        changed.setPreviousSpec(target.getSpec()).setPreviousSpecVersion(target.getSpecVersion());
    }

    /**
     * Applies a change that replaces no tasks to the target too.
     *
     * @param independent false for a deploy, whose changes belong to the release, apart from the number of replicas
     */
    static void amend(Service.Builder changed, ServiceSpec from, boolean independent) {
        // A deploy from Docker's client looks like an independent change, and must not open the old tasks.
        ServiceSpec to = changed.getSpec().toBuilder()
                .setAnnotations(RouteLabelMerge.keepingProtection(
                        from.getAnnotations(), changed.getSpec().getAnnotations()))
                .build();
        change(changed, old -> {
            ServiceSpec target = independent ? SpecMerge.carryBack(from, old, to) : old;
            return to.hasReplicated()
                    ? target.toBuilder().setReplicated(to.getReplicated()).build()
                    : target;
        });
    }

    /** Gives the target a new version of a secret or config, unless the update changes only that secret or config. */
    public static Service changeContent(Transaction tx, Service service, UnaryOperator<ServiceSpec> newVersion) {
        if (!changesMoreThan(tx, service, newVersion)) {
            return service;
        }
        Service.Builder changed = service.toBuilder();
        change(changed, newVersion);
        if (!changed.build().equals(service)) {
            tx.update(changed.build());
        }
        return tx.services().get(service.getId()).orElseThrow();
    }

    /** Whether an unfinished update changes the tasks in other ways than by the given content. */
    public static boolean changesMoreThan(View view, Service service, UnaryOperator<ServiceSpec> newVersion) {
        return isPending(view, service)
                && ServiceSpecUpdater.tasksDiffer(
                        newVersion.apply(SpecsInUse.stable(service).getSpec()), newVersion.apply(service.getSpec()));
    }

    /** Ensures that only a command with a revision number returns to the specification that was just replaced. */
    public static void forget(Transaction tx, String id) {
        Service service = tx.services().get(id).orElseThrow();
        Service.Builder changed = service.toBuilder();
        set(changed, service);
        tx.update(changed.build());
    }

    /** Changes all specifications of the service except the current specification. */
    public static void change(Service.Builder service, UnaryOperator<ServiceSpec> change) {
        if (service.hasPreviousSpec()) {
            service.setPreviousSpec(change.apply(service.getPreviousSpec()));
        }
        if (service.hasRetainedSpec()) {
            service.setRetainedSpec(change.apply(service.getRetainedSpec()));
        }
    }
}
