package org.skep.simulation.host;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.agent.task.TaskAttachments;
import org.skep.api.SkepException;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeMarker;
import org.skep.protocol.volume.VolumeSnapshot;

/** Performs the steps of backups and restores in memory, in place of restic. */
public final class BackupRepository {
    public record Snapshot(String volume, VolumeSnapshot listed, Data data) {}

    public final List<Snapshot> snapshots = new ArrayList<>();
    /** The names of the volumes whose uploads fail. */
    public final Set<String> failingVolumes = new HashSet<>();

    private int saved;

    VolumeBackupStepResult perform(Host host, VolumeBackupStep step) throws IOException, InterruptedException {
        TaskAttachments attachments = host.agent.orElseThrow().attachments;
        String name = step.getVolume();
        Stream<Snapshot> ofVolume =
                snapshots.stream().filter(snapshot -> snapshot.volume().equals(step.getSourceVolume()));
        VolumeBackupStepResult.Builder result =
                VolumeBackupStepResult.newBuilder().setSnapshotId(step.getSnapshot());
        switch (step.getAction()) {
            case LIST -> ofVolume.map(Snapshot::listed).forEach(result::addSnapshots);
            case PREPARE, COPY, PAUSE -> attachments.volumes().directory(name);
            case SAVE -> {
                if (failingVolumes.contains(name)) {
                    throw SkepException.state("BACKUP_FAILED", "the upload failed", "");
                }
                result.setSnapshotId("%08x".formatted(++saved).repeat(8))
                        .setSeries(host.marker(name).seriesForBackup());
                VolumeSnapshot listed = VolumeSnapshot.newBuilder()
                        .setId(result.getSnapshotId())
                        .setSeries(result.getSeries())
                        .setConsistency(step.getConsistency())
                        .build();
                snapshots.add(new Snapshot(name, listed, host.volumes.open(name)));
            }
            case FORGET -> expire(host, name, step.getKeep().getLast(), step.getKeptSnapshotId());
            case DOWNLOAD -> {
                host.volumes.open(name);
                host.volumes.downloaded.put(
                        name,
                        ofVolume.filter(snapshot -> snapshot.listed().getId().equals(step.getSnapshot()))
                                .findFirst()
                                .orElseThrow(() -> SkepException.state("BACKUP_FAILED", "no such snapshot", ""))
                                .data());
            }
            case INSTALL -> {
                Data data = attachments.whileUnused(name, () -> host.volumes.downloaded.get(name));
                host.volumes.write(name, data);
                host.marker(name)
                        .write(VolumeMarker.newBuilder()
                                .setSeries(step.getSeries())
                                .build());
                host.dataObserver.restored(name, data);
            }
            case CLEAN_UP -> host.volumes.downloaded.remove(name);
            default -> throw new AssertionError("unexpected step " + step.getAction());
        }
        return result.build();
    }

    private void expire(Host host, String name, int keepLast, String keptId) throws IOException, InterruptedException {
        String series = host.marker(name).read().getSeries();
        List<Snapshot> own = snapshots.stream()
                .filter(snapshot -> snapshot.listed().getSeries().equals(series))
                .toList();
        for (Snapshot expired : own.subList(0, Math.max(0, own.size() - keepLast))) {
            if (!expired.listed().getId().equals(keptId)) {
                snapshots.remove(expired);
                host.dataObserver.expired(expired.data(), host.volumes.open(name));
            }
        }
    }
}
