package org.skep.control.local;

import java.util.Optional;
import java.util.Set;
import org.skep.protocol.ImageName;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateStatus.UpdateState;

/** Gives a service another specification, and keeps the one before to go back to. */
final class SpecReplacement {

    private static final Set<UpdateState> UNDER_WAY = Set.of(UpdateState.UPDATING, UpdateState.ROLLBACK_STARTED);
    private static final Set<UpdateState> MAY_FAIL = Set.of(UpdateState.UPDATING, UpdateState.PAUSED);

    private SpecReplacement() {}

    static void apply(Service.Builder changed, ServiceSpec next, Service before) {
        changed.setSpec(next).setPreviousSpec(before.getSpec()).setPreviousSpecVersion(before.getSpecVersion());
        if (tasksDiffer(before.getSpec(), next)) {
            changed.setSpecVersion(before.getMeta().getVersion());
        }
        if (!next.getReplicated().getResting()) {
            changed.clearReplicasBeforeStop();
        } else if (!before.getSpec().getReplicated().getResting()) {
            changed.setReplicasBeforeStop(before.getSpec().getReplicated().getReplicas());
        }
    }

    /**
     * Whether an update or rollback is under way that the specification leaves as it is. A service that is to rest has no
     * tasks to update.
     */
    static boolean leavesUpdate(Service service, ServiceSpec next) {
        return UNDER_WAY.contains(service.getUpdateStatus().getState())
                && !next.getReplicated().getResting()
                && !tasksDiffer(service.getSpec(), next);
    }

    /** Scales an update along with what it would go back to, which stays the specification of the old tasks. */
    static void amend(Service.Builder changed, ServiceSpec next) {
        changed.setSpec(next);
        if (changed.hasPreviousSpec() && next.hasReplicated()) {
            changed.getPreviousSpecBuilder().setReplicated(next.getReplicated());
        }
    }

    /** What the service gets again, without anybody's asking, if its update fails. */
    static Optional<ServiceSpec> fallback(Service service) {
        return Optional.of(service)
                .filter(updated -> updated.hasPreviousSpec()
                        && MAY_FAIL.contains(updated.getUpdateStatus().getState())
                        && updated.getSpec().getUpdate().getFailureAction() == FailureAction.ROLLBACK)
                .map(Service::getPreviousSpec);
    }

    /** Whether tasks have to be replaced: equal versions of the specification mean equal tasks. */
    static boolean tasksDiffer(ServiceSpec before, ServiceSpec after) {
        return !ImageName.tagged(before.getTask()).equals(ImageName.tagged(after.getTask()))
                || !before.getEndpoint().equals(after.getEndpoint());
    }

    /** Whether one says {@code nginx} where the other says {@code nginx:latest}, and that is all. */
    static boolean onlyImageRenamed(ServiceSpec before, ServiceSpec after) {
        return !before.equals(after)
                && !tasksDiffer(before, after)
                && before.toBuilder().setTask(after.getTask()).build().equals(after);
    }
}
