package org.skep.control.server.service;

import org.skep.api.SkepException;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.protocol.Names;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.ManagedReplicaCount;
import org.skep.rules.SpecsInUse;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Stores the replica counts that plug-ins choose, and keeps those counts in deploys and rollbacks. */
public final class ManagedScaling {

    private ManagedScaling() {}

    /** Sets the count without a revision, and without affecting an update that is in progress. */
    public static void scale(Transaction tx, Service service, long replicas, String optionLabel) {
        ServiceSpec spec = service.getSpec();
        if (!spec.hasReplicated()
                || spec.getReplicated().getResting()
                || !spec.getAnnotations().containsLabels(optionLabel)) {
            throw SkepException.state(
                    "NOT_SCALABLE",
                    "cannot scale service " + Names.of(service),
                    "the service must be replicated, must not be stopped, and must have the label " + optionLabel);
        }
        Service.Builder changed = service.toBuilder();
        if (!service.hasManagedReplicas()) {
            changed.getManagedReplicasBuilder().setDeclared(spec.getReplicated().getReplicas());
        }
        changed.getManagedReplicasBuilder().setOptionLabel(optionLabel);
        changed.getSpecBuilder().getReplicatedBuilder().setReplicas(replicas);
        ServiceSpec scaled = changed.getSpec();
        checkCount(tx, scaled);
        if (ServiceSpecUpdater.keepsUpdateRunning(service, scaled) || SpecsInUse.isUnfinished(service)) {
            RollbackTarget.amend(changed, spec, /* independent= */ true);
        }
        tx.update(changed.build());
    }

    /** Returns the resolved specification of a deploy or a rollback, with the count that a plug-in has chosen. */
    public static ServiceSpec keep(View view, Service service, ServiceSpec requested) {
        ServiceSpec kept = ManagedReplicaCount.keep(service, requested);
        if (!kept.equals(requested)) {
            checkCount(view, kept);
        }
        return kept;
    }

    /** Records the count that a user specifies, or ends managed scaling if the plug-in's option is removed. */
    static void recordChange(Service.Builder changed, Service before, ServiceSpec next) {
        if (!ManagedReplicaCount.staysManaged(before, next)) {
            changed.clearManagedReplicas();
            return;
        }
        ReplicatedService from = before.getSpec().getReplicated();
        ReplicatedService to = next.getReplicated();
        // A stop and the following start restore the plug-in's count, which the user did not specify.
        if (from.getReplicas() != to.getReplicas() && !from.getResting() && !to.getResting()) {
            changed.getManagedReplicasBuilder().setDeclared(to.getReplicas());
        }
    }

    private static void checkCount(View view, ServiceSpec spec) {
        ServiceValidator.check(spec);
        // The resolver rejects several replicas with a static address.
        ServiceResolver.resolve(spec, spec, view);
    }
}
