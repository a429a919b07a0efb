package org.skep.volumes.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.text.FailureText;
import org.skep.control.server.NodeCall;
import org.skep.control.server.volume.BackupRights;
import org.skep.control.server.volume.BackupTargets;
import org.skep.control.server.volume.RetentionGuard;
import org.skep.control.server.volume.VolumeMoveValidator;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.control.server.volume.VolumeRestart;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.DeletionRules;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeBackupSummary;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.value.GoDuration;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs one backup, restore, restore test or deletion of snapshots under a {@link VolumeLease}, and records the
 * result. Every outcome releases the lease, so that stopped tasks start again.
 */
final class BackupRunner implements Runnable {
    static final String REPEAT_RESTORE = "the data may already have been replaced; repeat the restore";

    private static final Duration STOP_MODE_TIMEOUT = Duration.ofHours(1);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofHours(24);
    private static final Duration CLEAN_UP_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int MAX_ERROR_OUTPUT = 300;
    private static final Logger LOG = LoggerFactory.getLogger(BackupRunner.class);

    private final Store store;
    private final NodeRequestBroker broker;
    private final VolumeLease lease;
    private final String volumeId;
    private final String volumeName;
    private final VolumeBackupRun run;
    private final Supplier<Instant> clock;
    private final Instant startedAt;

    BackupRunner(
            Store store,
            NodeRequestBroker broker,
            VolumeLease lease,
            Volume volume,
            VolumeBackupRun run,
            Supplier<Instant> clock) {
        this.store = store;
        this.broker = broker;
        this.lease = lease;
        this.volumeId = volume.getId();
        this.volumeName = Names.of(volume);
        this.run = run;
        this.clock = clock;
        this.startedAt = clock.get();
    }

    @Override
    public void run() {
        try {
            UnaryOperator<Volume> result = perform();
            lease.release(result);
            // The release writes nothing if the lock has expired.
            if (activeRun().isPresent()) {
                BackupRuns.update(store, volumeId, result);
            }
        } catch (InterruptedException e) {
            // The next leader repeats or fails the run, and removes its lock.
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            LOG.warn("cannot record the {} of volume {}: {}", BackupRuns.noun(run), volumeName, e.getMessage());
        }
    }

    /** Returns the change that records the result. */
    private UnaryOperator<Volume> perform() throws InterruptedException {
        try {
            checkNotEnded();

            new RestoreModeRules(store.view()).requireAllowed(run);
            if (run.hasRestore()) {
                restore(run.getRestore());
            } else if (run.hasVerify()) {
                verify(run.getVerify());
            } else if (run.hasForget()) {
                forget(run.getForget());
            } else {
                backUp(run.getBackup());
            }
            LOG.info("the {} of volume {} is complete", BackupRuns.noun(run), volumeName);
            return volume -> BackupRuns.succeed(volume, run.getId(), clock.get());
        } catch (SkepException e) {
            LOG.warn(
                    "the {} of volume {} failed: {}",
                    BackupRuns.noun(run),
                    volumeName,
                    FailureText.describe(e.getMessage(), "volume inspect " + volumeName));
            return volume -> BackupRuns.fail(volume, run.getId(), e, clock.get());
        } catch (RuntimeException e) {
            LOG.error("the {} of volume {} failed", BackupRuns.noun(run), volumeName, e);
            SkepException cause = SkepException.state("BACKUP_FAILED", "internal error", "see the leader's skepd log");
            return volume -> BackupRuns.fail(volume, run.getId(), cause, clock.get());
        }
    }

    private void backUp(VolumeBackupPolicy policy) throws InterruptedException {
        Node node = new BackupNodes(store.view()).withData(volume(), "");
        VolumeBackupStep.Builder step = step(policy.getTarget(), volumeName)
                .setSwarmBackupId(policy.getSwarmBackupId())
                .setOperator(run.getOperator());

        if (policy.getSwarmBackupId().isEmpty()) {
            lease.update(volume -> new RetentionGuard(volume).beforeBackup(policy, startedAt));
        }
        // The stored rules may have become longer while the run was queued.
        step.setKeep(DeletionRules.keepingRetention(volume().getSpec().getBackup(), policy)
                .getKeep());
        // An unusable target must fail the backup before any task stops.
        showStep("opening the repository");
        call(node, step.setAction(VolumeBackupStep.Action.PREPARE), this::checkNotEnded);
        if (policy.getBeforeCount() > 0) {
            runBeforeCommand(node, policy.getBeforeList());
        }
        if (policy.getMode() == VolumeBackupPolicy.Mode.STOP) {
            if (rights().userOf(BackupSetting.BACKUP_SETTING_MODE).isPresent()) {
                rights().require(BackupSetting.BACKUP_SETTING_MODE, new VolumeUse(store.view()).liveTasks(volume()));
            }
            stopTasks(node);
        }
        showStep(VolumeBackupSummary.SAVING_STEP);
        VolumeBackupStepResult saved = call(node, step.setAction(VolumeBackupStep.Action.SAVE), this::checkNotEnded);
        // This write fails if the lock has expired, in which case tasks may have changed the data.
        lease.update(volume -> VolumeLease.withStoppedTasks(withSnapshot(volume, saved), false));
        if (!step.getKeep().equals(SnapshotRetention.getDefaultInstance())) {
            expire(node, step);
        }
    }

    private BackupRights rights() {
        return new BackupRights(store.view(), volume(), run.getUsersList());
    }

    private void expire(Node node, VolumeBackupStep.Builder step) throws InterruptedException {
        step.addAllHolds(new RetentionGuard(volume()).holds(store.view(), run));
        if (new RestoreModeRules(store.view()).paused()) {
            warn("old snapshots were not removed: the swarm is being restored");
        } else {
            showStep("removing old snapshots");
            try {
                rights().require(BackupSetting.BACKUP_SETTING_KEEP);
                int held = call(node, step.setAction(VolumeBackupStep.Action.FORGET), this::checkNotEnded)
                        .getHeld();
                if (held > 0) {
                    warn(
                            "kept " + held
                                    + " of the snapshots from before a shorter retention or a restore of the swarm; \"volume forget\" deletes snapshots");
                }
            } catch (SkepException e) {
                warn("old snapshots were not removed: " + e.line());
            }
        }
    }

    private void forget(SnapshotDeletion deletion) throws InterruptedException {
        SnapshotSelection repository = deletion.getRepository();
        showStep("deleting the snapshots");
        call(
                new BackupNodes(store.view()).withId(repository.getNode()),
                step(repository.getTarget(), repository.getSourceVolume())
                        .setAction(VolumeBackupStep.Action.DELETE)
                        .addAllSnapshotIds(deletion.getSnapshotIdsList()),
                this::checkNotEnded);
        lease.update(volume -> {
            String last = volume.getBackup().getLastBackup().getSnapshotId();
            return !last.isEmpty() && deletion.getSnapshotIdsList().stream().anyMatch(id -> id.startsWith(last))
                    ? volume.toBuilder()
                            .setBackup(volume.getBackup().toBuilder().clearLastBackup())
                            .build()
                    : volume;
        });
    }

    private void verify(SnapshotSelection selection) throws InterruptedException {
        Node node = new BackupNodes(store.view()).withId(selection.getNode());
        VolumeBackupStep.Builder step = step(selection.getTarget(), selection.getSourceVolume());
        VolumeSnapshot snapshot = selectSnapshot(node, step, selection);
        showStep("testing a restored copy");
        ReachRequest request = new VerificationPlanner(store.view(), volume(), node)
                .request(step.setSnapshot(snapshot.getId()).build());
        try (NodeCall call = NodeCall.start(broker, node, request)) {
            VolumeBackupStepResult result = BackupNodes.stepResult(node, await(call, this::checkNotEnded));
            if (result.getSnapshotId().isEmpty()) {
                throw SkepException.state(
                        "BACKUP_INTERRUPTED", "node " + Names.of(node) + " interrupted the restore test", "try again");
            }
            lease.update(volume -> withSnapshot(volume, result));
        }
    }

    private VolumeSnapshot selectSnapshot(Node node, VolumeBackupStep.Builder step, SnapshotSelection selection)
            throws InterruptedException {
        VolumeBackupStepResult listed = call(node, step.setAction(VolumeBackupStep.Action.LIST), this::checkNotEnded);
        return DeletionRules.selectSnapshot(volume(), listed.getSnapshotsList(), selection.getSnapshot());
    }

    private void restore(SnapshotSelection selection) throws InterruptedException {
        Node node = new BackupNodes(store.view()).withId(selection.getNode());
        VolumeBackupStep.Builder step = step(selection.getTarget(), selection.getSourceVolume());
        showStep("opening the repository");
        requireReplaceable(node, selection);
        VolumeSnapshot snapshot = selectSnapshot(node, step, selection);
        step.setSnapshot(snapshot.getId()).setSeries(snapshot.getSeries());
        lease.update(volume -> VolumeLocations.withRestoreFiles(volume, node.getId(), true));
        showStep("downloading the snapshot");
        // The node deletes the staging directory if this step fails.
        VolumeBackupStepResult downloaded =
                call(node, step.setAction(VolumeBackupStep.Action.DOWNLOAD), this::checkNotEnded).toBuilder()
                        .setSeries(snapshot.getSeries())
                        .build();
        try {
            VolumeData replaced = requireReplaceable(node, selection);
            stopTasks(node);
            install(node, step);
            VolumeData data = replaced.toBuilder()
                    .clearMarker()
                    .clearInUse()
                    .setExists(true)
                    .setHasContent(true)
                    .setSizeBytes(downloaded.getSizeBytes())
                    .build();
            lease.update(volume -> VolumeLease.withStoppedTasks(
                    VolumeLocations.switchedTo(withSnapshot(volume, downloaded), node, data), false));
        } catch (SkepException e) {
            lease.startTasks();
            cleanUp(node, step);
            throw e;
        }
        cleanUp(node, step);
    }

    /** Returns the node's report on the data that the restore replaces. */
    private VolumeData requireReplaceable(Node node, SnapshotSelection selection) throws InterruptedException {
        new VolumeMoveValidator(store.view()).requireRunningTasksCanFollow(volume(), node);
        VolumeData found = new VolumeNodes(broker, lease::keepAlive).requireOnlyTasks(node, volumeName);
        if (!selection.getOverwrite() && DeletionRules.restoreReplacesOtherData(volume(), node.getId(), found)) {
            throw SkepException.state(
                    "VOLUME_EXISTS",
                    "node " + Names.of(node) + " has other data of volume " + volumeName
                            + (found.getDirectory().isEmpty() ? "" : " in " + found.getDirectory()),
                    "choose another node, or add --overwrite to replace that data");
        }
        return found;
    }

    private void install(Node node, VolumeBackupStep.Builder step) throws InterruptedException {
        showStep("replacing the data");
        // If the result is lost, a later search must not select the node's copy as the current data.
        lease.update(volume -> VolumeLocations.isCurrentOn(volume, node.getId())
                ? volume
                : VolumeLocations.with(volume, node, VolumeLocation.State.OUTDATED));
        try {
            // A cancellation is ignored from here on, because the node may already have replaced the data.
            call(node, step.setAction(VolumeBackupStep.Action.INSTALL), this::checkTimeout);
        } catch (SkepException e) {
            throw e.code().equals(ErrorCodes.IN_USE)
                    ? e
                    : SkepException.state(e.code(), e.getMessage(), REPEAT_RESTORE);
        }
    }

    /** If this fails, the leader tries again when the node is ready. */
    private void cleanUp(Node node, VolumeBackupStep.Builder step) throws InterruptedException {
        Instant start = clock.get();
        try {
            call(node, step.setAction(VolumeBackupStep.Action.CLEAN_UP), () -> checkTimeout(start, CLEAN_UP_TIMEOUT));
            lease.update(volume -> VolumeLocations.withRestoreFiles(volume, node.getId(), false));
        } catch (SkepException e) {
            warn("temporary data was not deleted yet: " + e.getMessage());
        }
    }

    private void stopTasks(Node node) throws InterruptedException {
        BackupNodes.requireActive(new BackupNodes(store.view()).withId(node.getId()), volume());
        showStep("waiting for the images and the dependencies of the tasks");
        VolumeRestart.prepare(store, volume(), node, new VolumeNodes(broker, () -> {
            lease.keepAlive();
            checkNotEnded();
        }));
        showStep("stopping the tasks");
        lease.stopTasks();
        checkNotEnded();
    }

    private void runBeforeCommand(Node node, List<String> command) throws InterruptedException {
        Optional<Task> task = new BeforeCommandTask(store.view()).find(volume(), node, rights());
        if (task.isEmpty()) {
            warn("the before command of volume " + volumeName + " did not run, because no task writes to the volume");
            return;
        }
        showStep("running the before command");
        ExecStart.Builder start =
                ExecStart.newBuilder().setTaskId(task.get().getId()).addAllCommand(command);
        StringBuffer errors = new StringBuffer();
        try (NodeCall call = NodeCall.start(
                broker,
                node,
                ReachRequest.newBuilder().setExec(start).build(),
                message -> collectErrors(message.getExec(), errors))) {
            ExecOutput output = await(call, this::checkNotEnded).getExec();
            if (output.getWhatCase() != ExecOutput.WhatCase.EXIT_CODE || output.getExitCode() != 0) {
                String errorOutput =
                        errors.toString().replaceAll("\\p{Cntrl}+", " ").strip();
                String reason = output.hasProblem()
                        ? output.getProblem().getMessage()
                        : "exit status " + output.getExitCode() + (errorOutput.isEmpty() ? "" : ": " + errorOutput);
                throw SkepException.state(
                        "BEFORE_COMMAND_FAILED",
                        "the before command failed in task " + TaskNames.of(task.get()) + ": " + reason,
                        "try the command with \"task exec\"");
            }
        }
    }

    /** Keeps the end of the command's standard error, and returns whether the command has ended. */
    private static boolean collectErrors(ExecOutput output, StringBuffer errors) {
        errors.append(output.getErr().toStringUtf8()).delete(0, Math.max(0, errors.length() - MAX_ERROR_OUTPUT));
        return !output.hasOut() && !output.hasErr();
    }

    private VolumeBackupStep.Builder step(String target, String sourceVolume) {
        return VolumeBackupStep.newBuilder()
                .setVolume(volumeName)
                .setSourceVolume(sourceVolume)
                .setTarget(new BackupTargets(store.view()).get(target));
    }

    /** @param check throws to end the wait */
    private VolumeBackupStepResult call(Node node, VolumeBackupStep.Builder step, Runnable check)
            throws InterruptedException {
        try (NodeCall call = NodeCall.start(
                broker, node, ReachRequest.newBuilder().setVolumeBackup(step).build())) {
            return BackupNodes.stepResult(node, await(call, check));
        }
    }

    private FromNode await(NodeCall call, Runnable check) throws InterruptedException {
        while (true) {
            lease.keepAlive();
            Optional<FromNode> response = call.await(POLL_INTERVAL);
            if (response.isPresent()) {
                return response.get();
            }
            check.run();
        }
    }

    private Optional<VolumeBackupRun> activeRun() {
        return store.view().volumes().get(volumeId).flatMap(BackupRuns::active).filter(active -> active.getId()
                .equals(run.getId()));
    }

    private void checkNotEnded() {
        if (activeRun().filter(active -> !active.getCancelRequested()).isEmpty()) {
            throw BackupRuns.cancelled();
        }
        checkTimeout();
    }

    private void checkTimeout() {
        VolumeBackupPolicy policy = run.getBackup();
        Duration byMode = policy.getMode() == VolumeBackupPolicy.Mode.STOP ? STOP_MODE_TIMEOUT : DEFAULT_TIMEOUT;
        checkTimeout(startedAt, policy.hasTimeout() ? Times.duration(policy.getTimeout()) : byMode);
    }

    private void checkTimeout(Instant start, Duration timeout) {
        if (clock.get().isAfter(start.plus(timeout))) {
            throw SkepException.state(
                    "BACKUP_TIMEOUT",
                    "the operation did not finish in " + GoDuration.print(timeout),
                    run.hasBackup() ? "check the target, or raise --timeout" : "check the target");
        }
    }

    private Volume volume() {
        return store.view().volumes().get(volumeId).orElseThrow(() -> ControlErrors.notFound("volume", volumeName));
    }

    private Volume withSnapshot(Volume volume, VolumeBackupStepResult result) {
        return BackupRuns.change(volume, run.getId(), changed -> changed.setSnapshotId(result.getSnapshotId())
                .setSizeBytes(result.getSizeBytes())
                .setSeries(result.getSeries()));
    }

    private void showStep(String step) throws InterruptedException {
        lease.update(volume -> BackupRuns.change(volume, run.getId(), changed -> changed.setStep(step)));
    }

    private void warn(String warning) throws InterruptedException {
        LOG.warn("{} of volume {}: {}", BackupRuns.noun(run), volumeName, warning);
        lease.update(volume -> BackupRuns.change(volume, run.getId(), changed -> changed.addWarnings(warning)));
    }
}
