package org.skep.backups.restore;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.backups.repository.BackupContent;
import org.skep.control.server.service.RollbackTarget;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.protocol.Meta;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.store.ChangeAction;
import org.skep.protocol.store.ObjectChange;
import org.skep.rules.Outdated;
import org.skep.rules.Revisions;
import org.skep.rules.RollbackTransition;
import org.skep.stacks.StackMembers;
import org.skep.store.View;
import org.skep.store.inventory.Inventory;

/**
 * The updates in a backup that had not finished. The old tasks served the requests then. A restore has no old tasks, so
 * all replicas would start with the failed or untested revision.
 */
public final class UnfinishedUpdates {

    private static final String REASON = "the swarm was restored from a backup in which the update had not finished";

    /** The first feature level whose backups store which specification was serving. */
    private static final int SERVING_SPEC_LEVEL = 4;

    private final BackupContent backup;
    private final View saved;

    /** The services after their rollbacks, by ID. */
    private final Map<String, Service> rolledBack = new HashMap<>();

    public UnfinishedUpdates(BackupContent backup) {
        this.backup = backup;
        this.saved = backup.objects();
        for (Service service : saved.services().all()) {
            // A job has no tasks that must keep running, and a rollback would run the job again.
            if (!ServiceValidator.isJob(service.getSpec())) {
                specOfOldTasks(service).ifPresent(spec -> rolledBack.put(service.getId(), rollBack(service, spec)));
            }
        }
    }

    /** Returns the backup as if Skep had rolled back the updates. */
    public BackupContent rollBack() {
        Stream<ObjectChange> objects = Inventory.of(saved)
                .filter(object -> !isExpired(object.getRevision()))
                .map(object -> Optional.ofNullable(
                                rolledBack.get(object.getService().getId()))
                        .map(service -> object.toBuilder().setService(service).build())
                        .orElse(object));
        Stream<ObjectChange> revisions = rolledBack.values().stream()
                .map(service -> ObjectChange.newBuilder()
                        .setAction(ChangeAction.CHANGE_ACTION_CREATE)
                        .setRevision(revisionOf(service))
                        .build());
        return new BackupContent(backup.id(), backup.withObjects(Stream.concat(objects, revisions)));
    }

    private boolean isExpired(Revision revision) {
        Service service = rolledBack.get(revision.getServiceId());
        return service != null && revision.getNumber() <= service.getRevision() - Revisions.MAX_REVISIONS;
    }

    private Revision revisionOf(Service service) {
        long target = Revisions.findOrigin(saved, service, service.getSpec());
        return Revision.newBuilder()
                .setId(Revisions.id(service.getId(), service.getRevision()))
                .setMeta(Meta.newBuilder()
                        .setCreatedAt(Times.timestamp(backup.state().madeAt())))
                .setServiceId(service.getId())
                .setNumber(service.getRevision())
                .setSpec(service.getSpec())
                .setBy(Revisions.SWARM)
                .setRollbackTo(target)
                .build();
    }

    /** @param stack {@link StackMembers#ANY_STACK} for the whole swarm */
    public List<String> describe(String stack) {
        return rolledBack.values().stream()
                .filter(service -> new StackMembers(stack, saved)
                        .includes(service.getSpec().getAnnotations()))
                .map(service -> "  service " + Names.of(service) + ": rolled back, because its update had not finished")
                .sorted()
                .toList();
    }

    private Optional<ServiceSpec> specOfOldTasks(Service service) {
        ServiceSpec serving = RollbackTarget.serving(saved, service).getSpec();
        if (!RollbackTarget.isPending(saved, service)) {
            return Optional.empty();
        }
        return backup.state().cluster().getFeatureLevel() < SERVING_SPEC_LEVEL
                        && service.getUpdateStatus().getState() == UpdateState.PAUSED
                ? specOfOldestTask(service).or(() -> Optional.of(serving))
                : Optional.of(serving);
    }

    /** Below feature level 4, the previous specification has failed too after several failed updates. */
    private Optional<ServiceSpec> specOfOldestTask(Service service) {
        return saved.tasks().ofService(service.getId()).stream()
                .filter(task -> task.getDesiredState() == TaskState.RUNNING
                        && task.getStatus().getState() == TaskState.RUNNING)
                .min(Comparator.comparingLong(task -> task.getSpecVersion().getIndex()))
                .flatMap(oldest -> Revisions.of(saved, service.getId()).stream()
                        .map(Revision::getSpec)
                        .filter(spec -> !Outdated.test(
                                oldest, service.toBuilder().setSpec(spec).build(), saved.nodes()::get))
                        .findFirst());
    }

    private static Service rollBack(Service service, ServiceSpec spec) {
        // No old task remains to keep, so the rollback waits for no dependency and is complete at once.
        Service.Builder changed = RollbackTransition.discardUpdate(service, spec)
                .setRevision(service.getRevision() + 1)
                .clearRetainedSpec()
                .clearRetainedSpecVersion()
                .clearHeldBy();
        if (spec.hasReplicated()) {
            changed.getSpecBuilder().setReplicated(service.getSpec().getReplicated());
        }
        return RollbackTransition.apply(
                changed,
                UpdateStatus.newBuilder()
                        .setState(UpdateState.ROLLBACK_COMPLETED)
                        .setMessage("rollback completed")
                        .setFailure(REASON));
    }
}
