package org.skep.volumes.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.skep.agent.request.VolumeDirectories;
import org.skep.agent.volume.MarkerFile;
import org.skep.agent.volume.NodeVolumes;
import org.skep.agent.volume.RestoreJournal;
import org.skep.agent.volume.StagingDirectory;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.util.KeyedLock;
import org.skep.protocol.Times;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeMarker;
import org.skep.volumes.restic.DownloadedSnapshots;
import org.skep.volumes.restic.ResticRepository;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the steps of backups and restores that the leader requests. An interrupt ends restic. */
final class VolumeBackupHandler {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeBackupHandler.class);

    private final String program;
    private final Path cache;
    private final RestoreJournal journal;
    private final TaskPauser pauser;

    /** A cancelled step may still be deleting its files when the next step of the volume arrives. */
    private final KeyedLock locksByVolume = new KeyedLock();

    VolumeBackupHandler(Path stateDir) {
        this("restic", stateDir);
    }

    VolumeBackupHandler(String program, Path stateDir) {
        this.program = program;
        this.cache = ResticRepository.cache(stateDir);
        this.journal = new RestoreJournal(stateDir);
        this.pauser = new TaskPauser(stateDir);
    }

    VolumeBackupStepResult handle(VolumeDirectories directories, VolumeBackupStep step) throws InterruptedException {
        try {
            return step.getAction() == VolumeBackupStep.Action.LIST
                    ? perform(directories, step)
                    : performExclusively(directories, step);
        } catch (SkepException e) {
            return VolumeBackupStepResult.newBuilder()
                    .setProblem(BackupProblems.of(e))
                    .build();
        } catch (IOException e) {
            return fileProblem(step, e);
        } catch (UncheckedIOException e) {
            return fileProblem(step, e.getCause());
        } catch (RuntimeException e) {
            LOG.warn("step {} of a backup or restore of volume {} failed", step.getAction(), step.getVolume(), e);
            return problem("BACKUP_FAILED", "internal error", "see the skepd log on that node");
        }
    }

    private VolumeBackupStepResult performExclusively(VolumeDirectories directories, VolumeBackupStep step)
            throws IOException, InterruptedException {
        try (KeyedLock.Handle lock = locksByVolume.lock(step.getVolume())) {
            return perform(directories, step);
        }
    }

    private VolumeBackupStepResult perform(VolumeDirectories directories, VolumeBackupStep step)
            throws IOException, InterruptedException {
        ResticRepository repository = new ResticRepository(program, cache, step.getTarget(), step.getSourceVolume());
        String volume = step.getVolume();
        VolumeBackupStepResult.Builder result = VolumeBackupStepResult.newBuilder();
        switch (step.getAction()) {
            case LIST -> result.addAllSnapshots(repository.snapshots().orElse(List.of()));
            case PREPARE -> {
                directories.existing(volume);
                repository.prepare();
            }
            case COPY -> new BackupCopy(directories.existing(volume)).create();
            case PAUSE ->
                result.setPause(Times.duration(new ConsistentCopier(pauser, directories)
                        .complete(step.getVolumesList(), Times.duration(step.getMaxPause()))));
            case SAVE -> result.mergeFrom(save(directories.existing(volume), repository, step));
            case FORGET ->
                result.setHeld(repository.forget(
                        step.getKeep(),
                        new MarkerFile(directories.existing(volume)).read().getSeries(),
                        step.getOperator(),
                        step.getHoldsList(),
                        step.getKeptSnapshotId()));
            case DELETE -> repository.delete(step.getSnapshotIdsList());
            case DOWNLOAD -> result.mergeFrom(download(directories, repository, volume, step.getSnapshot()));
            case INSTALL -> install(directories, volume, step.getSeries());
            case CLEAN_UP -> {
                StagingDirectory.forRestore(directories.existing(volume)).cleanUp();
                new BackupCopy(directories.existing(volume)).delete();
            }
            case UNRECOGNIZED ->
                throw SkepException.state("OLDER_NODE", "this version lacks the requested step", "upgrade the node");
        }
        return result.build();
    }

    private static VolumeBackupStepResult save(Path directory, ResticRepository repository, VolumeBackupStep step)
            throws IOException, InterruptedException {
        BackupCopy copy = new BackupCopy(directory);
        if (!step.getFromCopy()) {
            // An incomplete copy may have used up the free space.
            copy.delete();
        }
        try {
            return repository.save(
                    step.getFromCopy() ? copy.data() : directory,
                    new MarkerFile(directory).seriesForBackup(),
                    step.getSwarmBackupId().isEmpty() ? List.of() : List.of(step.getSwarmBackupId()),
                    step.getOperator(),
                    step.getConsistency());
        } finally {
            copy.delete();
        }
    }

    private VolumeBackupStepResult download(
            VolumeDirectories directories, ResticRepository repository, String volume, String id)
            throws IOException, InterruptedException {
        long size = repository.restoredSize(id);
        StagingDirectory staging = StagingDirectory.forRestore(directories.createIfMissing(volume));
        try {
            if (!DownloadedSnapshots.claim(directories, id, staging)) {
                staging.reset("the snapshot", size);
                repository.restore(id, staging.path());
            }
            staging.completeDownload();
        } catch (IOException | InterruptedException | RuntimeException e) {
            staging.delete();
            throw e;
        }
        return VolumeBackupStepResult.newBuilder()
                .setSnapshotId(id)
                .setSizeBytes(size)
                .build();
    }

    private void install(VolumeDirectories directories, String volume, String series) throws InterruptedException {
        StagingDirectory staging = StagingDirectory.forRestore(directories.existing(volume));
        directories.whileUnused(volume, () -> {
            try {
                MarkerFile marker = new MarkerFile(staging.volume());
                marker.clear();
                journal.begin(volume, staging.volume());
                staging.replace();
                journal.end(volume);
                marker.write(VolumeMarker.newBuilder()
                        .setSeries(series)
                        .setSavedContent(!series.isEmpty() && NodeVolumes.hasContent(staging.volume()))
                        .build());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static VolumeBackupStepResult fileProblem(VolumeBackupStep step, IOException cause) {
        if (step.getAction() == VolumeBackupStep.Action.COPY || step.getAction() == VolumeBackupStep.Action.PAUSE) {
            return problem("COPY_FAILED", "cannot make a local copy: " + IoReasons.of(cause), "");
        }
        boolean backup =
                step.getAction() == VolumeBackupStep.Action.SAVE || step.getAction() == VolumeBackupStep.Action.FORGET;
        return problem(
                backup ? "BACKUP_FAILED" : "RESTORE_FAILED",
                "cannot change the files of volume " + step.getVolume() + ": " + IoReasons.of(cause),
                "");
    }

    static VolumeBackupStepResult problem(String code, String message, String hint) {
        return VolumeBackupStepResult.newBuilder()
                .setProblem(BackupProblem.newBuilder()
                        .setCode(code)
                        .setMessage(message)
                        .setHint(hint))
                .build();
    }
}
