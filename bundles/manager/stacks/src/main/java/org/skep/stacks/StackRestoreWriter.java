package org.skep.stacks;

import com.google.protobuf.Message;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.network.PredefinedNetworks;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.ContentReference;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.service.RouteLabelMerge;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Annotations;
import org.skep.protocol.Names;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.Outdated;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.rules.placement.PublishedPorts;
import org.skep.rules.volume.VolumeLease;
import org.skep.stacks.ReleaseUndo.LaterUpdates;
import org.skep.store.Transaction;

/**
 * Returns the services of a stack to a backup. The same transaction makes the volumes wait for their data, so that no
 * restored service starts on other data.
 *
 * @param saved the stack in the backup
 */
record StackRestoreWriter(StackMembers saved) {
    /** Returns the objects that were serving, without the networks that every swarm creates itself. */
    StackSpec objects() {
        Map<StackObjects.Key, Message> objects = StackObjects.serving(saved);
        objects.values()
                .removeIf(object -> object instanceof NetworkSpec network
                        && (network.getIngress() || network.getAnnotations().containsLabels(PredefinedNetworks.LABEL)));
        objects.putAll(removedProtectedServices());
        return StackObjects.toSpec(objects);
    }

    /** Without these services, the old revision of another service would get their requests without a password. */
    private Map<StackObjects.Key, Message> removedProtectedServices() {
        List<Annotations> others = saved.services().stream()
                .map(service -> service.getSpec().getAnnotations())
                .toList();
        Map<StackObjects.Key, Message> removed = new LinkedHashMap<>();
        unsuccessfulRelease()
                .ifPresent(history -> removed.putAll(new ReleaseUndo(saved.view(), history, 0)
                        .plan(LaterUpdates.UNDO)
                        .written()));
        removed.entrySet()
                .removeIf(object -> !(object.getValue() instanceof ServiceSpec spec
                        && saved.view().services().named(object.getKey().name()).isEmpty()
                        && RouteLabelMerge.hasProtectedRoute(spec.getAnnotations())
                        && !RouteLabelMerge.sharesAddress(spec.getAnnotations(), others)
                        && PublishedPorts.conflict(
                                        "",
                                        spec.getEndpoint().getPortsList(),
                                        saved.view().services().all())
                                .isEmpty()));
        return removed;
    }

    List<StackChange> write(
            Transaction tx, StackSpec spec, Consumer<StackDeployment> prepared, ServiceWriter services, Requester by) {
        StackDeployment deployment = new StackDeployment(saved.stack(), tx, services, by);
        Map<String, ReleaseWriter> releases = new TreeMap<>();
        stacks(tx)
                .forEach(stack -> releases.put(
                        stack, new ReleaseWriter(stack, tx, services.clock().instant())));
        saved.services().forEach(service -> restoreCompletedSteps(tx, service));
        StackSpec objects = withVersions(tx, spec, deployment);
        Set<StackObjects.Key> kept = StackObjects.of(objects).keySet();
        List<StackChange> changes = deployment.apply(
                prepared,
                objects,
                key -> !saved.isWholeSwarm() && key.isService() && !kept.contains(key),
                StackDeployment.Mode.ROLLBACK);

        if (!saved.isWholeSwarm()) {
            prepareForData(tx, changes);
        }
        releases.forEach((stack, release) -> {
            Set<StackObjects.Key> members =
                    StackObjects.serving(new StackMembers(stack, tx)).keySet();
            List<StackChange> own = changes.stream()
                    .filter(change -> members.contains(new StackObjects.Key(change.getNoun(), change.getName())))
                    .toList();
            if (!saved.isWholeSwarm()
                    || own.stream().anyMatch(change -> change.getAction() != StackChange.Action.NONE)) {
                new StackRestoreWriter(new StackMembers(stack, saved.view()))
                        .record(release, by, own, !saved.isWholeSwarm());
            }
        });
        return changes;
    }

    /** In a restore of the swarm, a stack without a history gets the backup's history instead of a new revision. */
    private Stream<String> stacks(Transaction tx) {
        return saved.isWholeSwarm()
                ? Revisions.ofAllStacks(tx).stream().map(Revisions::stackOf).distinct()
                : Stream.of(saved.stack());
    }

    private void prepareForData(Transaction tx, List<StackChange> changes) {
        // In a rolling update, the code that damaged the data would run on the restored data.
        changes.stream()
                .flatMap(change -> tx.services().get(change.getId()).stream()
                        .flatMap(service -> tx.tasks().ofService(service.getId()).stream()
                                .filter(task -> change.getRestarts()
                                        || !service.hasJobStatus() && Outdated.test(task, service, tx.nodes()::get))))
                .toList()
                .forEach(task -> tx.update(
                        task.toBuilder().setDesiredState(TaskState.REMOVE).build()));
        saved.services().forEach(service -> restoreCompletedSteps(tx, service));
        saved.view().volumes().all().stream()
                .filter(Volume::hasPendingRestore)
                .forEach(volume -> awaitData(tx, volume));
    }

    /** As after any other rollback, a Git repository must not deploy its newest commit again. */
    private void record(ReleaseWriter release, Requester by, List<StackChange> changes, boolean withData) {
        restoredRevision()
                .ifPresent(revision -> release.restore(
                        StackOperations.revision(
                                        revision.getStack().toBuilder()
                                                .clearRollbackOnFailure()
                                                .build(),
                                        by,
                                        revision.getRelease().getCommit())
                                .mergeRelease(StackRelease.newBuilder()
                                        .setRestoredData(withData)
                                        .build())
                                .setRollbackTo(revision.getNumber()),
                        changes));
    }

    /** Gives each service the content that the service had, which may be older than the newest content. */
    private StackSpec withVersions(Transaction tx, StackSpec objects, StackDeployment deployment) {
        return objects.toBuilder()
                .clearServices()
                .addAllServices(objects.getServicesList().stream()
                        .map(service -> ContentKind.withAllVersions(
                                service, (kind, use) -> restoreVersion(tx, deployment, kind, use)))
                        .toList())
                .build();
    }

    private String restoreVersion(
            Transaction tx, StackDeployment deployment, ContentKind<?> kind, ContentReference use) {
        ContentReader<?> backup = new ContentReader<>(kind, saved.view());
        Optional<StoredContent> old = backup.version(use.id()).filter(version -> !backup.isUpToDate(version.id()));
        if (old.isEmpty() || !saved.includes(backup.find(use.name()).annotations())) {
            return "";
        }
        ContentReader<?> current = new ContentReader<>(kind, tx);
        return current.firstVersions().named(use.name()).stream()
                .flatMap(first -> current.versions(first).stream())
                .filter(old.get()::hasContentOf)
                .map(StoredContent::id)
                .findFirst()
                .orElseGet(() -> deployment.deployContent(
                        kind,
                        backup.find(use.name()).annotations(),
                        old.get().data(),
                        old.get().templating(),
                        Optional.of(List.<ServiceSpec>of())
                                .filter(any -> old.get().hasRestrictedAuthor())));
    }

    /** If services of the backup were rolled back, the stack does not run the revision of an unsuccessful release. */
    private Optional<Revision> restoredRevision() {
        return unsuccessfulRelease()
                .flatMap(ReleaseHistory::previous)
                .or(() -> ReleaseHistory.find(saved.view(), saved.stack()).map(ReleaseHistory::newest));
    }

    private Optional<ReleaseHistory> unsuccessfulRelease() {
        return ReleaseHistory.find(saved.view(), saved.stack())
                .filter(history -> history.previous().isPresent() && !history.isNewestServing(saved.view()))
                .filter(history -> !rolledBackServices().isEmpty());
    }

    private List<StackObjects.Key> rolledBackServices() {
        return saved.services().stream()
                .filter(service -> SpecsInUse.isUnfinished(service)
                        || SpecsInUse.isRollback(service.getUpdateStatus().getState()))
                .map(service -> StackObjects.Key.service(Names.of(service)))
                .toList();
    }

    /** The changes that were in effect stay, because the data may need a new version, and a password may be revoked. */
    List<StackChange> warnings() {
        return unsuccessfulRelease().stream()
                .flatMap(history -> {
                    ReleaseUndo.Plan undo = new ReleaseUndo(saved.view(), history, 0).plan(LaterUpdates.UNDO);
                    Set<StackObjects.Key> rolledBack = new HashSet<>(rolledBackServices());
                    rolledBack.addAll(removedProtectedServices().keySet());
                    String changed = Stream.concat(undo.written().keySet().stream(), undo.removed().stream())
                            .filter(key -> !rolledBack.contains(key))
                            .map(key -> key.noun() + " " + key.name())
                            .sorted()
                            .collect(Collectors.joining(", "));
                    String warning = "release " + history.newest().getNumber()
                            + " had not succeeded at the time of the backup, but its changes of these objects stay: "
                            + changed + "; to undo the changes, deploy the earlier files";
                    return changed.isEmpty()
                            ? Stream.empty()
                            : Stream.of(
                                    StackChange.newBuilder().setWarning(warning).build());
                })
                .toList();
    }

    /** The restored data lacks the later migrations, so a rollback to a later revision must skip no step or job. */
    private static void restoreCompletedSteps(Transaction tx, Service inBackup) {
        tx.services().named(Names.of(inBackup)).ifPresent(service -> {
            Service.Builder changed = service.toBuilder()
                    .clearStartedPrograms()
                    .clearCompletedPrograms()
                    .addAllCompletedPrograms(inBackup.getCompletedProgramsList());
            if (service.hasPreStart()) {
                changed.getPreStartBuilder()
                        .clearCompleted()
                        .addAllCompleted(inBackup.getPreStart().getCompletedList());
            }
            tx.update(changed.build());
        });
    }

    private static void awaitData(Transaction tx, Volume inBackup) {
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
