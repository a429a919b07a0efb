package org.skep.orchestrator.update;

import java.time.Instant;
import java.util.List;
import org.skep.protocol.Service;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.UpdateChecks.Stage;
import org.skep.rules.CheckedUpdates;

/** Stops an update before each step, and before its end, until the checks of plug-ins have passed. */
final class Checkpoints {
    private Checkpoints() {}

    /** Returns the progress that the service's update status must have. */
    static UpdateChecks next(Service service, RollingUpdate update, Instant now) {
        UpdateChecks.Builder next = service.getUpdateStatus().getChecks().toBuilder();
        Stage stage = stage(service, update);
        if (stage != next.getStage()) {
            next.clearCheckpoint().setStage(stage);
        }
        // After a failure, the update is in progress only because its failure action is "continue".
        List<String> checks = service.getUpdateStatus().getFailure().isEmpty() ? checks(service, stage) : List.of();
        boolean due = stage == Stage.CANARIES_RUNNING
                || !checks.isEmpty() && (update.canStartSlot() || stage == Stage.ROLLING && update.isDone());
        if (due && (!next.hasCheckpoint() || next.getCheckpoint().getSlots() != update.startedSlots())) {
            next.setCheckpoint(UpdateChecks.Checkpoint.newBuilder()
                    .setReachedAt(Times.timestamp(now))
                    .setSlots(update.startedSlots())
                    .addAllPending(checks));
        } else if (next.hasCheckpoint()) {
            // A user can remove a check whose plug-in is gone.
            List<String> pending = next.getCheckpoint().getPendingList().stream()
                    .filter(checks::contains)
                    .toList();
            next.getCheckpointBuilder().clearPending().addAllPending(pending);
        }
        return next.build();
    }

    private static List<String> checks(Service service, Stage stage) {
        return stage == Stage.CANARIES_RUNNING
                ? CheckedUpdates.promotionChecks(service.getSpec())
                : CheckedUpdates.checks(service.getSpec());
    }

    private static Stage stage(Service service, RollingUpdate update) {
        if (!CheckedUpdates.isUnpromoted(service) || CheckedUpdates.canaries(service.getSpec()) == 0) {
            return Stage.ROLLING;
        }
        if (!update.areNewTasksRunning()) {
            return Stage.CANARIES_STARTING;
        }
        UpdateChecks checks = service.getUpdateStatus().getChecks();
        boolean passed = checks.getStage() == Stage.CANARIES_RUNNING
                && checks.getCheckpoint().getPendingCount() == 0;
        return passed && checks.getPromoted() ? Stage.ROLLING : Stage.CANARIES_RUNNING;
    }
}
