package org.skep.node.join;

import com.google.protobuf.Message;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.skep.backup.file.Backup;
import org.skep.node.lifecycle.ForcedClusterState;
import org.skep.node.state.NodeRecord;
import org.skep.protocol.Certificate;
import org.skep.protocol.JobRun;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.Version;
import org.skep.protocol.Volume;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.UnverifiedVolumes;
import org.skep.store.View;

/**
 * The objects of a swarm that is restored from a backup. The former managers are demoted. Workers that reconnect keep
 * their tasks.
 *
 * @param certificate the certificate of this node
 */
public record RestoredClusterState(NodeRecord self, String hostname, Backup backup, Certificate certificate) {

    private static final String DEMOTION_MESSAGE = "the swarm was restored from a backup, without its managers";

    /**
     * The spec version of restored services and their up-to-date tasks. Versions are Raft log indexes and the restored
     * swarm has a new log, so versions from the backup could collide with later, unrelated versions.
     */
    private static final Version CURRENT_SPEC_VERSION = Version.getDefaultInstance();

    /**
     * The spec version of outdated tasks. No service can have this version, because the log's first entry is the Raft
     * configuration.
     */
    private static final Version OUTDATED_SPEC_VERSION =
            Version.newBuilder().setIndex(1).build();

    /** Returns the objects with the cluster last, because its presence marks the swarm as complete. */
    public List<Message> objects() {
        View backupView = backup.objects();
        List<Message> objects = new ArrayList<>();
        objects.add(InitialClusterState.manager(self, hostname, NodeSpec.Availability.ACTIVE, certificate));
        backupView.nodes().all().forEach(node -> objects.add(awaitingReconnect(demoteIfManager(node))));
        objects.addAll(backupView.networks().all());
        backupView.volumes().all().forEach(volume -> objects.add(UnverifiedVolumes.mark(withoutRuns(volume))));
        objects.addAll(backupView.secrets().all());
        objects.addAll(backupView.configs().all());
        for (Service service : backupView.services().all()) {
            objects.add(resetSpecVersion(withoutActiveRuns(service, backup.madeAt())));
        }
        backupView.tasks().all().forEach(task -> objects.add(resetSpecVersion(task, backupView)));
        backupView.revisions().all().forEach(revision -> objects.add(Revisions.restored(revision)));
        backupView.pluginResources().all().stream()
                .filter(resource -> !PluginResources.isEvents(resource))
                .forEach(objects::add);
        // Drop any upgrade in progress, because the backup does not contain the upgrade's files.
        objects.add(backup.cluster().toBuilder()
                .clearUpgrade()
                .clearFormerManagers()
                // The backup also contains only the current jar of each plug-in.
                .clearPlugins()
                .addAllPlugins(backup.cluster().getPluginsList().stream()
                        .map(PluginVersions::withoutHistory)
                        .toList())
                // The restored retention must not delete the backups that the swarm has saved since.
                .addSnapshotHolds(SnapshotHold.newBuilder().setStart(Times.timestamp(backup.madeAt())))
                .build());
        return objects;
    }

    /** Earlier runs must not count as attempts of the restored swarm. */
    private static Volume withoutRuns(Volume volume) {
        return volume.hasBackup()
                ? volume.toBuilder()
                        .setBackup(volume.getBackup().toBuilder().clearRuns())
                        .build()
                : volume;
    }

    /** Stops the runs of a scheduled job. A run may have ended since the backup, and must not be repeated. */
    static Service withoutActiveRuns(Service service, Instant backupTime) {
        Service.Builder changed = service.toBuilder();
        for (int i = 0; i < service.getJobStatus().getRunsCount(); i++) {
            if (service.getJobStatus().getRuns(i).getState() == JobRun.State.RUNNING) {
                changed.getJobStatusBuilder()
                        .getRunsBuilder(i)
                        .setState(JobRun.State.STOPPED)
                        .setReason("the swarm was restored from a backup")
                        .setFinishedAt(Times.timestamp(backupTime));
            }
        }
        return changed.build();
    }

    /** The search for the data of volumes waits for the nodes whose state is unknown. */
    private static Node awaitingReconnect(Node node) {
        return node.getStatus().getState() == NodeStatus.State.READY
                ? node.toBuilder()
                        .setStatus(node.getStatus().toBuilder().setState(NodeStatus.State.UNKNOWN))
                        .build()
                : node;
    }

    private static Node demoteIfManager(Node node) {
        return ForcedClusterState.isManager(node) ? ForcedClusterState.toDownWorker(node, DEMOTION_MESSAGE) : node;
    }

    static Service resetSpecVersion(Service service) {
        Service.Builder changed = service.toBuilder().clearPreviousSpecVersion();
        if (SpecsInUse.isUnfinished(service)) {
            // New tasks of the previous specification must not count as tasks of the update.
            changed.setPreviousSpecVersion(OUTDATED_SPEC_VERSION);
        }
        return service.hasSpecVersion()
                ? changed.setSpecVersion(CURRENT_SPEC_VERSION).build()
                : changed.build();
    }

    private static Task resetSpecVersion(Task task, View backupView) {
        boolean upToDate = backupView
                .services()
                .get(task.getServiceId())
                .filter(service -> service.getSpecVersion().equals(task.getSpecVersion()))
                .isPresent();
        return task.hasSpecVersion()
                ? task.toBuilder()
                        .setSpecVersion(upToDate ? CURRENT_SPEC_VERSION : OUTDATED_SPEC_VERSION)
                        .build()
                : task;
    }
}
