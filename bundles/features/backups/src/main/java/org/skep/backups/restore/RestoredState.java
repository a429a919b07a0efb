package org.skep.backups.restore;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.stack.StackSource;
import org.skep.backup.file.Backup;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.state.Restore;
import org.skep.backups.state.SavedVolume;
import org.skep.control.Stacks;
import org.skep.control.server.service.RollbackTarget;
import org.skep.control.server.volume.BackupTargets;
import org.skep.pki.Blacklist;
import org.skep.pki.JoinToken;
import org.skep.protocol.Cluster;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.revision.ReleaseRecord;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackSpec;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.volume.PendingRestore;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.SwarmRestoreMode;
import org.skep.rules.volume.RecoveryAdvice;
import org.skep.stacks.StackMembers;
import org.skep.store.View;
import org.skep.store.inventory.Inventory;

/** Converts a backup to the state from which a restore starts. */
public record RestoredState(BackupContent backup) {

    private static final String ALLOW_EXTERNAL_STORAGE = "node.labels.rehearsal-external-storage==allow";

    private record Slot(String serviceId, long number) {
        static Slot of(Task task) {
            return new Slot(task.getServiceId(), task.getSlot());
        }
    }

    /**
     * Returns a swarm without nodes, whose volumes wait for their data. The old nodes are revoked, so that a rehearsal
     * neither contacts nor admits the hosts of the running swarm.
     *
     * @param access the location and the credentials that opened the backup, which may have changed since the backup
     * @param hostname the name of the first host
     */
    public Backup forNewHosts(
            StoredBackupTarget access, String hostname, int minNodes, boolean rehearsal, Instant now) {
        View saved = backup.objects();
        String target = backup.description().target();
        Set<Slot> unfinished = saved.tasks().all().stream()
                .filter(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE)
                .map(Slot::of)
                .collect(Collectors.toSet());
        NodeIdConstraints constraints = new NodeIdConstraints(saved, hostname);
        Stream<ObjectChange> objects = Inventory.of(saved)
                .filter(object -> !object.hasNode() && !isOneOff(object))
                // The tasks of finished slots stay, so that a completed job does not run again.
                .filter(object -> !object.hasTask()
                        || isReplicated(object.getTask()) && !unfinished.contains(Slot.of(object.getTask())))
                .map(object -> switch (object.getObjectCase()) {
                    case CLUSTER ->
                        object.toBuilder().setCluster(cluster(rehearsal, now)).build();
                    case VOLUME ->
                        object.toBuilder()
                                .setVolume(withoutData(object.getVolume(), rehearsal))
                                .build();
                    case SERVICE, REVISION ->
                        withSpecs(object, spec -> constraints.replace(rehearsal ? withoutExternalStorage(spec) : spec));
                    case SECRET ->
                        Names.of(object.getSecret()).equals(BackupTargets.secretName(target))
                                ? withAccess(object, target, access)
                                : object;
                    default -> object;
                });
        Restore restore = new Restore(access.getTarget().getRepository(), backup.id(), minNodes, false);
        return backup.withObjects(
                Stream.concat(objects, Stream.of(BackupContent.resource(Restore.TYPE, Restore.NAME, restore))));
    }

    /** The command of a one-off service, from {@code compose run}, must not run again. */
    private boolean isOneOff(ObjectChange object) {
        return Stream.of(
                        object.getService().getId(),
                        object.getTask().getServiceId(),
                        object.getRevision().getServiceId())
                .flatMap(id -> backup.objects().services().get(id).stream())
                .anyMatch(service -> service.getSpec().getAnnotations().containsLabels(Stacks.ONE_OFF_LABEL));
    }

    private boolean isReplicated(Task task) {
        return backup.objects()
                .services()
                .get(task.getServiceId())
                .map(Service::getSpec)
                .filter(spec -> spec.hasReplicated() || spec.hasReplicatedJob())
                .isPresent();
    }

    private Cluster cluster(boolean rehearsal, Instant now) {
        Cluster cluster = backup.state().cluster();
        for (Node node : backup.objects().nodes().all()) {
            cluster = Blacklist.add(cluster, node, now);
        }
        Cluster.Builder restored = cluster.toBuilder();
        if (rehearsal) {
            // A token of the rehearsal must not admit a host to the running swarm, or the reverse.
            byte[] roots = cluster.getRootCa().getCaCert().toByteArray();
            restored.getRootCaBuilder()
                    .getJoinTokensBuilder()
                    .setManager(JoinToken.create(roots).text())
                    .setWorker(JoinToken.create(roots).text());
        }
        return restored.setRestoreMode(rehearsal ? SwarmRestoreMode.REHEARSAL : SwarmRestoreMode.RESTORING)
                .build();
    }

    /** Changes all specifications in a service or a revision, so that the change also applies after a rollback. */
    private static ObjectChange withSpecs(ObjectChange object, UnaryOperator<ServiceSpec> change) {
        ObjectChange.Builder changed = object.toBuilder();
        if (object.hasService()) {
            Service.Builder service = changed.getServiceBuilder();
            service.setSpec(change.apply(service.getSpec()));
            RollbackTarget.change(service, change);
        } else if (object.getRevision().hasStack()) {
            Revision.Builder revision = changed.getRevisionBuilder();
            changeServices(revision.getStackBuilder(), change);
            if (revision.hasRecord()) {
                ReleaseRecord.Builder record = revision.getRecordBuilder();
                Stream.of(record.getBeforeBuilder(), record.getAfterBuilder(), record.getReplacedBuilder())
                        .forEach(stack -> changeServices(stack, change));
            }
        } else {
            changed.getRevisionBuilder()
                    .setSpec(change.apply(object.getRevision().getSpec()));
        }
        return changed.build();
    }

    private static void changeServices(StackSpec.Builder stack, UnaryOperator<ServiceSpec> change) {
        List<ServiceSpec> changed = stack.getServicesList().stream().map(change).toList();
        stack.clearServices().addAllServices(changed);
    }

    /** A constraint stops the tasks whose external storage has no volume that could wait. */
    private ServiceSpec withoutExternalStorage(ServiceSpec spec) {
        ServiceSpec.Builder changed = spec.toBuilder();
        if (spec.getTask().getContainer().getMountsList().stream()
                .anyMatch(new DataInventory(backup.objects())::isUnrecordedExternal)) {
            changed.getTaskBuilder().getPlacementBuilder().addConstraints(ALLOW_EXTERNAL_STORAGE);
        }
        return changed.build();
    }

    private static ObjectChange withAccess(ObjectChange secret, String name, StoredBackupTarget access) {
        ObjectChange.Builder changed = secret.toBuilder();
        changed.getSecretBuilder()
                .getSpecBuilder()
                .setData(access.toBuilder()
                        .setTarget(access.getTarget().toBuilder().setName(name))
                        .build()
                        .toByteString());
        return changed.build();
    }

    /** The record of a host path stays, so that its tasks wait until a host has the files. */
    private Volume withoutData(Volume volume, boolean rehearsal) {
        if (volume.hasHostPath()) {
            return volume;
        }
        Volume.Builder changed = volume.toBuilder()
                .clearLocations()
                .clearAssignments()
                .clearPublishStatus()
                .clearPendingRestore()
                .clearRestored()
                .clearUndecided()
                .setSearched(true);

        changed.getBackupBuilder().clearRestoreNodeIds();
        awaitData(volume, backup.description().target(), changed);
        if (rehearsal && new DataInventory(backup.objects()).isExternal(volume)) {
            changed.getPendingRestoreBuilder()
                    .setObstacle("a rehearsal does not mount external storage, which the running swarm may use");
        }
        return changed.build();
    }

    /** Returns the objects for {@link org.skep.control.Backups#restoreStack}, with the current locations. A volume without a snapshot keeps its data. */
    public Backup forStack(String stack, String target, View current) {
        StackMembers members = new StackMembers(stack, backup.objects());
        return backup.withObjects(Inventory.of(backup.objects())
                .filter(object -> !object.hasPluginResource()
                        || object.getPluginResource().getKind().equals(StackSource.RESOURCE_KIND)
                                && object.getPluginResource().getName().equals(stack))
                .map(object -> {
                    if (!object.hasVolume() || object.getVolume().hasHostPath()) {
                        return object;
                    }
                    Volume volume = object.getVolume();
                    Volume live = current.volumes().named(Names.of(volume)).orElse(Volume.getDefaultInstance());
                    Volume.Builder changed = volume.toBuilder()
                            .clearPendingRestore()
                            .clearLocations()
                            .addAllLocations(live.getLocationsList());
                    boolean keepsData = backup.snapshotOf(volume).isEmpty() && DataInventory.hasLocalData(live);
                    if (members.includes(volume.getSpec().getAnnotations()) && !keepsData) {
                        awaitData(volume, target, changed);
                    }
                    return object.toBuilder().setVolume(changed).build();
                }));
    }

    private void awaitData(Volume volume, String target, Volume.Builder changed) {
        FormerUse use = FormerUse.of(volume, backup.objects());
        pendingRestore(volume, target)
                .ifPresent(pending -> changed.setPendingRestore(
                                pending.toBuilder().setNameConstraint(use.nameConstraint()))
                        .clearRestoredFor()
                        .addAllRestoredFor(use.services()));
    }

    private Optional<PendingRestore> pendingRestore(Volume volume, String target) {
        PendingRestore.Builder pending = PendingRestore.newBuilder()
                .setFormerHostname(VolumeLocations.current(volume).stream()
                        .map(VolumeLocations::nodeName)
                        .findFirst()
                        .orElse(volume.getPendingRestore().getFormerHostname()));
        Optional<SavedVolume> saved = backup.snapshotOf(volume);
        if (saved.isPresent()) {
            pending.getSelectionBuilder()
                    .setTarget(target)
                    .setSnapshot(saved.get().snapshot());
            return Optional.of(pending.setSizeBytes(saved.get().sizeBytes()).build());
        }
        return DataInventory.hasLocalData(volume)
                        && !volume.getPendingDelete()
                        && volume.getSpec().getRelocate() != RelocatePolicy.EMPTY
                ? Optional.of(pending.setObstacle("the backup lacks the data; "
                                + new RecoveryAdvice(volume.toBuilder()
                                                .clearLocations()
                                                .build())
                                        .all())
                        .build())
                : Optional.empty();
    }
}
