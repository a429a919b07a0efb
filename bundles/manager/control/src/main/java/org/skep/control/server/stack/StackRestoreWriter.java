package org.skep.control.server.stack;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.control.Stacks;
import org.skep.control.status.ServiceState;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.stack.StackChange;
import org.skep.store.Revisions;
import org.skep.store.Transaction;
import org.skep.store.volume.VolumeLease;

/**
 * Returns the services of a stack to a backup. The same transaction makes the volumes wait for their data, so that no
 * restored service starts on other data.
 *
 * @param saved the stack in the backup
 */
public record StackRestoreWriter(StackMembers saved, Transaction tx, StackDeployment deployment) {

    public void write(List<ServiceSpec> services, Requester by, Instant now) {
        ReleaseWriter releases = new ReleaseWriter(saved.stack(), tx, now);
        boolean hadCanaries = releases.hasCanaries();
        // The command of a one-off service must not run again.
        List<ServiceSpec> restored = services.stream()
                .filter(spec -> !spec.getAnnotations().containsLabels(Stacks.ONE_OFF_LABEL))
                .toList();
        new StackPruner(new StackMembers(saved.stack(), tx), tx, deployment::addChange)
                .removeServicesExcept(restored.stream()
                        .map(spec -> spec.getAnnotations().getName())
                        .collect(Collectors.toSet()));
        deployment.deployServices(restored, /* rollback= */ true);
        // In a rolling update, the code that damaged the data would run on the restored data.
        deployment.changes().stream()
                .filter(StackChange::getRestarts)
                .flatMap(change -> tx.tasks().ofService(change.getId()).stream())
                .toList()
                .forEach(task -> tx.update(
                        task.toBuilder().setDesiredState(TaskState.REMOVE).build()));
        saved.services().forEach(this::restoreCompletedSteps);
        saved.view().volumes().all().stream().filter(Volume::hasPendingRestore).forEach(this::awaitData);
        // As after any other rollback, a Git repository must not deploy its newest commit again.
        restoredRevision()
                .ifPresent(revision -> releases.begin(
                        Revision.newBuilder()
                                .setStack(revision.getStack().toBuilder().clearRollbackOnFailure())
                                .setBy(by)
                                .setRollbackTo(revision.getNumber()),
                        revision.getRelease().getCommit(),
                        deployment.changes(),
                        hadCanaries));
    }

    /** If services of the backup were rolled back, the stack does not run the revision of an unsuccessful release. */
    private Optional<Revision> restoredRevision() {
        List<Revision> newestFirst = Revisions.of(saved.view(), Revisions.ofStack(saved.stack()));
        boolean rolledBack = saved.services().stream()
                .anyMatch(service ->
                        ServiceState.isRollback(service.getUpdateStatus().getState()));
        return newestFirst.stream()
                .filter(revision -> rolledBack && revision.getRelease().getResult() == StackRelease.Result.SUCCEEDED)
                .findFirst()
                .or(() -> newestFirst.stream().findFirst());
    }

    /** The restored data lacks the later migrations, so a rollback to a later revision must not skip its steps. */
    private void restoreCompletedSteps(Service inBackup) {
        tx.services().named(Names.of(inBackup)).filter(Service::hasPreStart).ifPresent(service -> {
            Service.Builder changed = service.toBuilder();
            changed.getPreStartBuilder()
                    .clearCompleted()
                    .addAllCompleted(inBackup.getPreStart().getCompletedList());
            tx.update(changed.build());
        });
    }

    private void awaitData(Volume inBackup) {
        Volume volume = ReferenceResolver.volume(tx, Names.of(inBackup));
        VolumeLease.requireIdle(volume);
        // A search could select data that the user has not agreed to replace.
        Volume.Builder changed = volume.toBuilder()
                .setPendingRestore(inBackup.getPendingRestore())
                .clearRestoredFor()
                .addAllRestoredFor(inBackup.getRestoredForList())
                .setSearched(true)
                .clearRestored();
        // Earlier restores must not count as attempts of this restore.
        changed.getBackupBuilder()
                .clearRuns()
                .addAllRuns(volume.getBackup().getRunsList().stream()
                        .filter(run -> !run.hasRestore())
                        .toList());
        tx.update(changed.build());
    }
}
