package org.skep.volumes.backup;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.access.Permission;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.NodeCall;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.server.volume.BackupPolicyValidator;
import org.skep.control.server.volume.BackupSettingsWriter;
import org.skep.control.server.volume.BackupTargets;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.protocol.volume.VolumeSnapshotList;
import org.skep.rules.volume.BackupGroups;
import org.skep.rules.volume.DeletionRules;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Serves the Control API calls for backups and restores. These calls only queue a run; {@link BackupReconciler} starts
 * the run.
 */
@Component
public final class VolumeBackupOperations implements ControlMethods {
    /** Longer than the time that a node waits for a repository, so that the node's error is reported. */
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(50);

    private static final Pattern SNAPSHOT_ID = Pattern.compile("[0-9a-f]{0,64}");

    /** Each listing starts a process on a node, and holds one of the manager's threads. */
    private static final int MAX_CONCURRENT_LISTINGS = 4;

    private final ManagerStore store;
    private final Clock clock;
    private final Semaphore listings = new Semaphore(MAX_CONCURRENT_LISTINGS);

    public VolumeBackupOperations(ManagerStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    @Activate
    public VolumeBackupOperations(@Reference ManagerStore store) {
        this(store, Clock.systemUTC());
    }

    @Override
    public void register(MethodBindings api) {
        api.addAction(ControlGrpc.getSetVolumeBackupPolicyMethod(), this::setPolicy);
        api.addUnary(
                ControlGrpc.getBackUpVolumeMethod(),
                call -> backUp(call.getReference(), call.getPolicy(), call.getNamedList()));
        api.addUnary(
                ControlGrpc.getRestoreVolumeMethod(),
                call -> restore(call.getReference(), call.getSelection(), call.getPending()));
        api.addUnary(
                ControlGrpc.getForgetVolumeSnapshotsMethod(), call -> forget(call.getReference(), call.getDeletion()));
        api.addUnary(
                ControlGrpc.getVerifyVolumeBackupMethod(), call -> verify(call.getReference(), call.getSelection()));
        api.addAction(ControlGrpc.getCancelVolumeBackupMethod(), call -> cancel(call.getReference()));
        api.addList(
                ControlGrpc.getListVolumeSnapshotsMethod(),
                call -> snapshots(call.getReference(), call.getSelection()),
                part -> VolumeSnapshotList.newBuilder().addAllSnapshots(part).build());
    }

    public void setPolicy(VolumeBackupRequest request) {
        store.update(tx -> {
            Volume volume = ReferenceResolver.volume(tx, request.getReference());

            if (request.hasPolicy()) {
                BackupPolicyValidator.checkStored(tx, volume, request.getPolicy());
            }
            tx.update(new BackupSettingsWriter(tx).save(volume, request));
            return null;
        });
    }

    public VolumeBackupRun backUp(String reference, VolumeBackupPolicy requested) {
        return backUp(reference, requested, List.of());
    }

    private VolumeBackupRun backUp(String reference, VolumeBackupPolicy requested, List<BackupSetting> named) {
        return store.update(tx -> {
            Volume volume = ReferenceResolver.volume(tx, reference);
            VolumeBackupPolicy policy = requested.toBuilder()
                    .setTarget(targetName(volume, requested.getTarget()))
                    .build();
            BackupPolicyValidator.check(tx, volume, policy);
            if (policy.getSwarmBackupId().isEmpty()) {
                return queue(tx, volume, backupRun(tx, volume, policy, named));
            }
            VolumeBackupRun run = queue(tx, volume, backupRun(tx, volume, ofSwarm(volume, policy), named));
            new BackupGroups(tx)
                    .of(volume).stream()
                            .skip(1)
                            .filter(other -> !other.getSpec().getBackup().getExclude())
                            .forEach(other ->
                                    queue(tx, other, backupRun(tx, other, ofSwarm(other, policy), named), run.getId()));
            return run;
        });
    }

    /** The settings and their users must come from the same state. */
    private static VolumeBackupPolicy ofSwarm(Volume volume, VolumeBackupPolicy requested) {
        return volume.getSpec().getBackup().toBuilder()
                .clearSchedule()
                .clearTimezone()
                .clearKeep()
                .setTarget(requested.getTarget())
                .setSwarmBackupId(requested.getSwarmBackupId())
                .build();
    }

    private static VolumeBackupRun.Builder backupRun(
            View view, Volume volume, VolumeBackupPolicy policy, List<BackupSetting> named) {
        BackupSettingsWriter settings = new BackupSettingsWriter(view);
        return VolumeBackupRun.newBuilder()
                .setBackup(DeletionRules.keepingRetention(volume.getSpec().getBackup(), policy))
                .addAllUsers(settings.usersOfRun(volume, policy, named))
                .setOperator(settings.operator().orElse(""))
                .setRetentionConfirmed(settings.mayDeleteSnapshots());
    }

    public VolumeBackupRun restore(String reference, SnapshotSelection requested) {
        return restore(reference, requested, false);
    }

    private VolumeBackupRun restore(String reference, SnapshotSelection requested, boolean onlyIfPending) {
        return store.update(tx -> {
            Volume volume = ReferenceResolver.volume(tx, reference);
            if (onlyIfPending && !volume.getPendingRestore().getSelection().equals(requested)) {
                throw ControlErrors.outOfSequence("volume", Names.of(volume));
            }
            BackupPolicyValidator.requireTracked(volume);
            SnapshotSelection.Builder selection = withDefaults(tx, volume, requested);
            BackupNodes nodes = new BackupNodes(tx);
            Node node = requested.getNode().isEmpty()
                    ? nodes.withData(volume, "choose a node with --to")
                    : nodes.withId(requested.getNode());
            BackupNodes.requireActive(node, volume);
            return queue(tx, volume, VolumeBackupRun.newBuilder().setRestore(selection.setNode(node.getId())));
        });
    }

    public VolumeBackupRun forget(String reference, SnapshotDeletion requested) {
        if (requested.getSnapshotIdsCount() == 0
                || !requested.getSnapshotIdsList().stream()
                        .allMatch(id ->
                                id.length() == 64 && SNAPSHOT_ID.matcher(id).matches())) {
            throw SkepException.user("INVALID_ARGUMENT", "the request must have the full IDs of snapshots", "");
        }
        return store.update(tx -> {
            Volume volume = ReferenceResolver.volume(tx, reference);
            SnapshotSelection.Builder repository = withDefaults(tx, volume, requested.getRepository());
            repository.setNode(readingNode(tx, volume, repository.getNode()).getId());
            return queue(
                    tx,
                    volume,
                    VolumeBackupRun.newBuilder().setForget(requested.toBuilder().setRepository(repository)));
        });
    }

    VolumeBackupRun verify(String reference, SnapshotSelection requested) {
        return store.update(tx -> {
            Volume volume = ReferenceResolver.volume(tx, reference);
            BackupPolicyValidator.requireTracked(volume);
            SnapshotSelection.Builder selection = withDefaults(tx, volume, requested);
            Node node = readingNode(tx, volume, requested.getNode());
            return queue(tx, volume, VolumeBackupRun.newBuilder().setVerify(selection.setNode(node.getId())));
        });
    }

    void cancel(String reference) {
        store.update(tx -> {
            Volume volume = ReferenceResolver.volume(tx, reference);
            VolumeBackupRun run = BackupRuns.active(volume)
                    .orElseThrow(() -> SkepException.state(
                            "NO_BACKUP_RUNNING",
                            "volume " + Names.of(volume) + " has no backup or restore in progress",
                            ""));
            tx.update(
                    run.getState() == VolumeBackupRun.State.QUEUED
                            ? BackupRuns.fail(volume, run.getId(), BackupRuns.cancelled(), clock.instant())
                            : BackupRuns.change(volume, run.getId(), changed -> changed.setCancelRequested(true)));
            return null;
        });
    }

    public List<VolumeSnapshot> snapshots(String reference, SnapshotSelection requested) {
        View view = store.view();
        if (!requested.equals(SnapshotSelection.getDefaultInstance())) {
            // The caller decides which node receives which credentials.
            CallAuthorization.current()
                    .ifPresent(call -> call.check(view)
                            .require(Permission.MANAGE_VOLUMES, () -> "choosing the target or the node"));
        }
        Volume volume = ReferenceResolver.volume(view, reference);
        SnapshotSelection.Builder selection = withDefaults(view, volume, requested);
        Node node = readingNode(view, volume, requested.getNode());
        VolumeBackupStep.Builder step = VolumeBackupStep.newBuilder()
                .setAction(VolumeBackupStep.Action.LIST)
                .setTarget(new BackupTargets(view).get(selection.getTarget()))
                .setSourceVolume(selection.getSourceVolume());
        if (!listings.tryAcquire()) {
            throw SkepException.state(
                    "TOO_MANY_REQUESTS",
                    "cannot list the snapshots: " + MAX_CONCURRENT_LISTINGS + " other listings are in progress",
                    "try again in a moment");
        }
        try (NodeCall call = NodeCall.start(
                store.broker(),
                node,
                ReachRequest.newBuilder().setVolumeBackup(step).build())) {
            FromNode response = call.await(LIST_TIMEOUT)
                    .orElseThrow(() -> SkepException.state(
                            "BACKUP_TIMEOUT", "node " + Names.of(node) + " did not list the snapshots", ""));
            return BackupNodes.stepResult(node, response).getSnapshotsList();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.NO_LEADER, "this manager can no longer send requests to nodes", "");
        } finally {
            listings.release();
        }
    }

    /** Prefers the node with the data, because that node is known to reach the target. */
    private Node readingNode(View view, Volume volume, String requestedId) {
        return new BackupNodes(view)
                .withId(
                        !requestedId.isEmpty()
                                ? requestedId
                                : VolumeLocations.current(volume).stream()
                                        .flatMap(location -> view.nodes().get(location.getNodeId()).stream())
                                        .filter(BackupNodes::isReady)
                                        .map(Node::getId)
                                        .findFirst()
                                        .orElseGet(store::nodeId));
    }

    private VolumeBackupRun queue(Transaction tx, Volume volume, VolumeBackupRun.Builder run) {
        return queue(tx, volume, run, Ids.random());
    }

    private VolumeBackupRun queue(Transaction tx, Volume volume, VolumeBackupRun.Builder run, String runId) {
        new RestoreModeRules(tx).requireAllowed(run.build());
        BackupRuns.active(volume).ifPresent(active -> {
            throw SkepException.state(
                    ErrorCodes.VOLUME_BUSY,
                    "volume " + Names.of(volume) + " is busy: a " + BackupRuns.noun(active) + " is in progress",
                    "try again when it has finished, or end it with \"volume cancel\"");
        });
        VolumeLease.requireIdle(volume);
        Volume queued = BackupRuns.queue(volume, run.setId(runId), clock.instant());
        tx.update(queued);
        return queued.getBackup().getRuns(0);
    }

    private static SnapshotSelection.Builder withDefaults(View view, Volume volume, SnapshotSelection requested) {
        String target = targetName(volume, requested.getTarget());
        new BackupTargets(view).secret(target);
        String source = requested.getSourceVolume().isEmpty() ? Names.of(volume) : requested.getSourceVolume();
        // The name becomes part of the repository's path.
        NameValidator.checkVolume(source);
        String snapshot = requested.getSnapshot().equals("latest") ? "" : requested.getSnapshot();
        if (!SNAPSHOT_ID.matcher(snapshot).matches()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "invalid snapshot ID \"" + ErrorValues.sanitize(snapshot) + "\"",
                    "\"volume snapshots\" lists the IDs");
        }
        return requested.toBuilder().setTarget(target).setSourceVolume(source).setSnapshot(snapshot);
    }

    private static String targetName(Volume volume, String requested) {
        return Stream.of(
                        requested,
                        volume.getSpec().getBackup().getTarget(),
                        volume.getBackup().getLastBackup().getBackup().getTarget())
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElseThrow(() -> BackupPolicyValidator.noTarget(volume));
    }
}
