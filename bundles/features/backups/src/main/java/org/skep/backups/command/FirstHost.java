package org.skep.backups.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.skep.agent.volume.StagingDirectory;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.swarm.NodeQueries;
import org.skep.backups.node.NodeDisk;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Scratch;
import org.skep.backups.repository.Target;
import org.skep.backups.restore.PendingVolume;
import org.skep.backups.restore.VolumeGroup;
import org.skep.backups.restore.VolumePlacer;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.value.DecimalSize;
import org.skep.store.View;
import org.skep.volumes.restic.ResticRepository;

/** The work on a new host before the swarm exists. The host reads the whole backup first, so that damage changes nothing. */
record FirstHost(NodeConfig config, NodeDisk disk, Target target, ProgressLines progress) {

    private static final List<String> DIRECTORIES = List.of(Target.IMAGES, Target.PLUGINS);

    RestorePlan plan(BackupContent backup, View state, int minNodes) throws IOException, InterruptedException {
        long fileBytes = backup.description().fileBytes();
        if (fileBytes > NodeDisk.availableBytes(config.stateDir())) {
            throw SkepException.state(
                    "NO_SPACE",
                    "cannot restore the images: " + config.stateDir() + " has too little free space for "
                            + DecimalSize.print(fileBytes),
                    "nothing has changed; free some space");
        }
        List<PendingVolume> pending = PendingVolume.all(state);
        if (minNodes > 1 || pending.isEmpty()) {
            return new RestorePlan(
                    backup,
                    state,
                    VolumeGroup.of(pending, state).stream()
                            .map(group -> new VolumePlacer.Placement(
                                    group, Optional.empty(), "when " + minNodes + " nodes are ready", false))
                            .toList());
        }
        List<String> snapshots = pending.stream().map(PendingVolume::snapshot).toList();
        disk.downloads().deleteIncomplete();
        NodeDisk.Report report = disk.handle(
                new NodeDisk.Request(pending.stream().map(PendingVolume::name).toList(), snapshots));
        NodeDisk.Report afterImages =
                new NodeDisk.Report(report.withData(), report.downloaded(), report.availableBytes() - fileBytes);
        Node.Builder self = Node.newBuilder().setId("self").setRole(NodeRole.NODE_ROLE_MANAGER);
        self.getDescriptionBuilder()
                .setHostname(config.hostname())
                .getEngineBuilder()
                .putAllLabels(config.labels());
        RestorePlan plan = new RestorePlan(
                backup,
                state,
                new VolumePlacer(state, List.of(self.build()))
                        .place(
                                pending,
                                requests -> new NodeQueries.Responses<>(Map.of(self.getId(), afterImages), Map.of())));
        plan.requireSpace("free some space, or spread the volumes with --nodes");
        return plan;
    }

    void restore(RestorePlan plan, boolean readVolumes, VolumeNodes.Work createSwarm, BooleanSupplier isInSwarm)
            throws IOException, InterruptedException {
        List<Path> installed = new ArrayList<>();
        try (Scratch scratch = target.scratch()) {
            progress.show("images and plug-ins: ", "downloading");
            Path files = target.download(plan.backup().id(), scratch, DIRECTORIES);
            if (readVolumes) {
                for (VolumePlacer.Placement placement : plan.placements()) {
                    for (PendingVolume volume : placement.group().volumes()) {
                        read(volume, placement.node().isPresent());
                    }
                }
            }
            for (String directory : DIRECTORIES) {
                install(files.resolve(directory), config.stateDir().resolve(directory), installed);
            }
            createSwarm.run();
        } finally {
            if (!isInSwarm.getAsBoolean()) {
                for (Path file : installed) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /** Keeps the data that this host will run, so that the data is downloaded only once. */
    private void read(PendingVolume volume, boolean keep) throws IOException, InterruptedException {
        ResticRepository repository = target.volume(volume.name());
        String prefix = "volume " + volume.name() + ": ";
        try {
            if (!keep) {
                progress.show(prefix, "checking the snapshot");
                repository.read(volume.snapshot());
            } else if (!disk.downloads().has(volume.snapshot())) {
                progress.show(prefix, "downloading the snapshot");
                disk.downloads().download(repository, volume.snapshot());
            }
        } catch (SkepException e) {
            // This fails if the cause is an outage, in which case the finished downloads stay for the next attempt.
            target.backups();
            disk.deleteDownloads();
            throw RestorePlan.unreadable(
                    volume, e, "choose an earlier backup with --backup, or restore everything else with --no-check");
        }
    }

    private static void install(Path source, Path destination, List<Path> installed)
            throws IOException, InterruptedException {
        Files.createDirectories(
                destination, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (Stream<Path> files = Files.list(source)) {
            for (Path file : files.toList()) {
                Path moved =
                        Files.move(file, destination.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                installed.add(moved);
                // A manager deletes old files that the state does not reference, and the state is written in several
                // steps.
                Files.setLastModifiedTime(moved, FileTime.from(Instant.now()));
            }
        }
        StagingDirectory.flush(destination);
    }
}
