package org.skep.control.server.service;

import java.util.ArrayList;
import java.util.List;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.UpdateChecks.Stage;
import org.skep.rules.CheckedUpdates;
import org.skep.store.Transaction;

/** Begins updates with canaries or checks, and records the decisions of plug-ins. The orchestrator does the rest. */
public final class CheckedUpdateWriter {
    private CheckedUpdateWriter() {}

    /** Call this after the new specification and the update status are set. */
    static void begin(Service.Builder changed, Service before) {
        ServiceSpec spec = changed.getSpec();
        boolean newTasks = !changed.getSpecVersion().equals(before.getSpecVersion());
        boolean unpromoted = CheckedUpdates.isUnpromoted(before);
        boolean canaries = CheckedUpdates.canaries(spec) > 0 && (newTasks || unpromoted);
        if (changed.hasUpdateStatus() && CheckedUpdates.isRequested(spec)) {
            boolean differs = ServiceSpecUpdater.tasksDiffer(changed.getPreviousSpec(), spec);
            UpdateChecks checks = UpdateChecks.newBuilder()
                    .setStage(canaries && differs ? Stage.CANARIES_STARTING : Stage.ROLLING)
                    .build();
            changed.setUpdateStatus(CheckedUpdates.with(changed.build(), checks).getUpdateStatus());
        }
    }

    public static void pass(Transaction tx, Service service, String check) {
        UpdateChecks.Builder checks = service.getUpdateStatus().getChecks().toBuilder();
        List<String> pending = new ArrayList<>(checks.getCheckpoint().getPendingList());
        if (CheckedUpdates.isInProgress(service) && pending.remove(check)) {
            checks.getCheckpointBuilder().clearPending().addAllPending(pending);
            tx.update(CheckedUpdates.with(service, checks.build()));
        }
    }

    public static void fail(Transaction tx, Service service, String reason) {
        if (CheckedUpdates.isInProgress(service)
                && service.getUpdateStatus().getFailure().isEmpty()) {
            Service.Builder changed = service.toBuilder();
            changed.getUpdateStatusBuilder().setFailure(reason.isBlank() ? "a check failed" : reason);
            tx.update(changed.build());
        }
    }

    /** Repeats the checks, because a plug-in may have stopped since its check passed. */
    public static void promote(Transaction tx, Service service) {
        UpdateChecks.Builder checks = service.getUpdateStatus().getChecks().toBuilder();
        if (!CheckedUpdates.isInProgress(service) || checks.getStage() != Stage.CANARIES_RUNNING) {
            throw cannotPromote(service);
        }
        checks.setPromoted(true)
                .getCheckpointBuilder()
                .clearPending()
                .addAllPending(CheckedUpdates.promotionChecks(service.getSpec()));
        tx.update(CheckedUpdates.with(service, checks.build()));
    }

    private static SkepException cannotPromote(Service service) {
        String name = Names.of(service);
        String prefix = "cannot promote service " + name + ": ";
        if (!CheckedUpdates.isUnpromoted(service)) {
            return SkepException.state(
                    "NO_CANARIES",
                    prefix + "the service has no canaries",
                    "updates start canaries if the service has --update-canary");
        }
        return SkepException.state(
                "CANARIES_NOT_READY",
                prefix + service.getUpdateStatus().getMessage(),
                CheckedUpdates.isInProgress(service)
                        ? "wait until the canaries are running; see \"service ps " + name + "\""
                        : "\"service rollback " + name + "\" aborts the update, and \"service update " + name
                                + "\" tries again");
    }
}
