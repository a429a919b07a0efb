package org.skep.backups.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.volume.NodeVolumes;
import org.skep.api.node.NodeConfig;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.Watch;
import org.skep.api.volume.VolumeDescription;
import org.skep.backups.repository.Scratch;
import org.skep.backups.repository.Target;
import org.skep.backups.state.Restore;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.volumes.restic.DownloadedSnapshots;

/** Reports this node's volumes and free space, and owns the temporary files of backups and restores. */
@Component(
        service = {NodeDisk.class, NodeQueryHandler.class},
        immediate = true)
public final class NodeDisk implements NodeQueryHandler<NodeDisk.Request, NodeDisk.Report> {

    public static final NodeQuery<Request, Report> QUERY = new NodeQuery<>("disk", Request.class, Report.class);

    /** A restore leaves this much space free, because a manager with a full disk stops working. */
    private static final long RESERVE_BYTES = 256 << 20;

    /** @param snapshots the snapshots that the node may receive; empty to skip the measurement */
    public record Request(List<String> volumes, List<String> snapshots) {}

    /**
     * @param withData the requested volumes that have content
     * @param downloaded the requested snapshots that need no further space
     */
    public record Report(List<String> withData, List<String> downloaded, long availableBytes) {}

    private final Path stateDir;
    private final NodeVolumes volumes;
    private final Swarm swarm;
    private Watch watch;

    /** Whether this node has seen a restore in progress. Used only by the watch. */
    private boolean restoring;

    @Activate
    public NodeDisk(@Reference NodeConfig config, @Reference DriverRegistry drivers, @Reference Swarm swarm) {
        this.stateDir = config.stateDir();
        this.volumes = new NodeVolumes(drivers);
        this.swarm = swarm;
    }

    @Activate
    void start() throws IOException {
        Scratch.deleteAll(stateDir);
        watch = swarm.watch(Set.of(Topic.RESOURCES), view -> Restore.of(view).ifPresent(this::cleanUpAfter));
    }

    @Deactivate
    void close() {
        watch.close();
    }

    private void cleanUpAfter(Restore restore) {
        try {
            if (restoring && restore.complete()) {
                deleteDownloads();
            }
            restoring = !restore.complete();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public Target target(StoredBackupTarget stored) {
        return new Target(stateDir, stored);
    }

    @Override
    public NodeQuery<Request, Report> query() {
        return QUERY;
    }

    @Override
    public Report handle(Request request) throws IOException, InterruptedException {
        List<String> withData = new ArrayList<>();
        for (String name : request.volumes()) {
            if (volumes.describe(name).getHasContent()) {
                withData.add(name);
            }
        }
        if (request.snapshots().isEmpty()) {
            return new Report(withData, List.of(), 0);
        }
        // Only a volume shows where the engine stores volumes.
        DownloadedSnapshots downloads = downloads();
        Report report = new Report(
                withData,
                request.snapshots().stream()
                        .filter(id -> id.matches("[0-9a-f]+") && downloads.has(id))
                        .toList(),
                availableBytes(downloads.directory()));
        if (!NodeVolumes.hasContent(downloads.directory())) {
            deleteDownloads();
        }
        return report;
    }

    public static long availableBytes(Path directory) throws IOException {
        return Math.max(0, Files.getFileStore(directory).getUsableSpace() - RESERVE_BYTES);
    }

    public DownloadedSnapshots downloads() throws InterruptedException {
        return new DownloadedSnapshots(volumes.create(DownloadedSnapshots.VOLUME));
    }

    public void deleteDownloads() throws InterruptedException {
        volumes.delete(
                VolumeLocations.LOCAL_DRIVER, new VolumeDescription(DownloadedSnapshots.VOLUME, Map.of()), false);
    }
}
