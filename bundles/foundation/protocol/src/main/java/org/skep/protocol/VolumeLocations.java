package org.skep.protocol;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeBackupStatus;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMove;

/** Reads and changes the nodes that a volume records as having data. */
public final class VolumeLocations {
    public static final String LOCAL_DRIVER = "local";

    /** How long a node keeps the anonymous volume of a removed service, or a volume that an update has renewed. */
    public static final Duration OLD_COPY_EXPIRY = Duration.ofDays(7);

    private VolumeLocations() {}

    /** Returns whether Skep finds, moves and backs up the volume's data. Options refer to storage that Skep does not manage. */
    public static boolean isTracked(Volume volume) {
        return isTracked(driver(volume));
    }

    /** Returns the driver in effect. A volume that already existed in the engines has the driver that they report. */
    public static Driver driver(Volume volume) {
        return hasEngineDriver(volume)
                ? volume.getLocationsList().stream()
                        .map(VolumeLocation::getData)
                        .filter(data -> !data.getDriver().isEmpty())
                        .map(data -> Driver.newBuilder()
                                .setName(data.getDriver())
                                .putAllOptions(data.getDriverOptionsMap())
                                .build())
                        .findFirst()
                        .orElseThrow()
                : volume.getSpec().getDriver();
    }

    /** Returns whether the engines mount all copies that a single slot could need from a device or a plug-in. */
    public static boolean hasEngineDriver(Volume volume) {
        boolean found = false;
        for (VolumeLocation copy : volume.getLocationsList()) {
            if (!copy.getData().getDriver().isEmpty()) {
                found = true;
            } else if (!copy.getPerNode() && (!copy.hasData() || copy.getData().getHasContent())) {
                return false;
            }
        }
        return found;
    }

    public static boolean isTracked(Driver driver) {
        return (driver.getName().isEmpty() || driver.getName().equals(LOCAL_DRIVER)) && driver.getOptionsCount() == 0;
    }

    /** Returns whether the volume's driver is a plug-in with local data, and a task has used the volume. */
    public static boolean hasDriverData(Volume volume) {
        return !isTracked(volume.getSpec().getDriver()) && !volume.hasHostPath() && volume.getLocationsCount() > 0;
    }

    /** Returns the policy in effect. Skep cannot move the data of a plug-in's driver. */
    public static RelocatePolicy policy(Volume volume) {
        RelocatePolicy stored = volume.getSpec().getRelocate();
        if (stored != RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED) {
            return stored;
        }
        return isTracked(volume) || volume.hasHostPath() ? RelocatePolicy.COPY : RelocatePolicy.WAIT;
    }

    /** Returns a phrase such as {@code volume data} or {@code bind mount /srv/db}. */
    public static String describe(Volume volume) {
        return (volume.hasHostPath() ? "bind mount " : "volume ") + Names.of(volume);
    }

    /** Returns why the tasks of a volume that {@link #stopsTasks} wait. */
    public static String describeHold(Volume volume) {
        String operation =
                volume.hasPendingRestore() ? "restore" : volume.getLock().getOperation();
        String obstacle = volume.getPendingRestore().getObstacle();
        return "waiting for the " + operation + " of " + describe(volume) + (obstacle.isEmpty() ? "" : ": " + obstacle);
    }

    /** Returns the locations whose data tasks use. */
    public static List<VolumeLocation> current(Volume volume) {
        return inState(volume, VolumeLocation.State.CURRENT);
    }

    /** Returns the current locations, and the nodes on which a first task is about to start. */
    public static List<VolumeLocation> inUse(Volume volume) {
        return Stream.concat(
                        current(volume).stream(),
                        volume.getAssignmentsList().stream().filter(next -> !isCurrentOn(volume, next.getNodeId())))
                .toList();
    }

    public static Optional<VolumeLocation> inUseOn(Volume volume, String nodeId) {
        return inUse(volume).stream()
                .filter(location -> location.getNodeId().equals(nodeId))
                .findFirst();
    }

    /** Returns the locations that bind services to their nodes. */
    public static List<VolumeLocation> records(Volume volume) {
        return inUse(volume).stream().filter(location -> !location.getPerNode()).toList();
    }

    public static List<VolumeLocation> inState(Volume volume, VolumeLocation.State state) {
        return volume.getLocationsList().stream()
                .filter(location -> location.getState() == state)
                .toList();
    }

    /** Returns the old copies that automatic restores have left. */
    public static List<VolumeLocation> fenced(Volume volume) {
        return inState(volume, VolumeLocation.State.OUTDATED).stream()
                .filter(VolumeLocation::getFenced)
                .toList();
    }

    public static Optional<VolumeLocation> find(Volume volume, String nodeId) {
        return volume.getLocationsList().stream()
                .filter(location -> location.getNodeId().equals(nodeId))
                .findFirst();
    }

    /** Assigns a location to a node and its host. */
    public static VolumeLocation.Builder on(Node node, VolumeLocation.Builder location) {
        return location.setNodeId(node.getId())
                .setHostname(node.getDescription().getHostname())
                .setHostId(node.getDescription().getHostId());
    }

    /** Returns whether the node is on the location's host. A record from before version 0.8.0 has only the host's name. */
    public static boolean isOnHostOf(VolumeLocation location, Node node) {
        return isHost(node, location.getHostId(), location.getHostname());
    }

    public static boolean isHost(Node node, String hostId, String hostname) {
        NodeDescription host = node.getDescription();
        return hostId.isEmpty()
                ? host.getHostname().equalsIgnoreCase(hostname)
                : host.getHostId().equals(hostId);
    }

    public static boolean isCurrentOn(Volume volume, String nodeId) {
        return find(volume, nodeId)
                .filter(location -> location.getState() == VolumeLocation.State.CURRENT)
                .isPresent();
    }

    /** Returns whether the node has current data that no other node has. A host path that tasks only read has none. */
    public static boolean hasLocalDataOn(Volume volume, String nodeId) {
        return isCurrentOn(volume, nodeId)
                && !hasEngineDriver(volume)
                && (HostPaths.isVolume(volume)
                        || records(volume).stream()
                                .anyMatch(record -> record.getNodeId().equals(nodeId)));
    }

    /** Returns whether the node has data that a move must not overwrite or delete. */
    public static boolean mustKeepData(Volume volume, String nodeId) {
        return find(volume, nodeId).filter(location -> !isLeftover(location)).isPresent();
    }

    /** Returns whether the location's data is left from a move. */
    public static boolean isLeftover(VolumeLocation location) {
        return location.getState() == VolumeLocation.State.INCOMPLETE
                || location.getState() == VolumeLocation.State.MOVED;
    }

    /** Returns whether two nodes have reported the same directory, as nodes that share an engine do. */
    public static boolean isSameDirectory(VolumeData one, VolumeData other) {
        return !one.getDirectoryId().isEmpty() && one.getDirectoryId().equals(other.getDirectoryId());
    }

    /** Adds the node as a location, or changes the state of its location. */
    public static Volume with(Volume volume, Node node, VolumeLocation.State state) {
        return with(
                volume,
                on(node, find(volume, node.getId()).orElse(VolumeLocation.getDefaultInstance()).toBuilder())
                        .setState(state)
                        .build());
    }

    /** Adds the location, or replaces the location of the same node. */
    public static Volume with(Volume volume, VolumeLocation location) {
        int index = find(volume, location.getNodeId())
                .map(volume.getLocationsList()::indexOf)
                .orElse(-1);
        return (index < 0
                        ? volume.toBuilder().addLocations(location)
                        : volume.toBuilder().setLocations(index, location))
                .build();
    }

    public static Volume without(Volume volume, String nodeId) {
        return volume.toBuilder()
                .clearLocations()
                .addAllLocations(volume.getLocationsList().stream()
                        .filter(location -> !location.getNodeId().equals(nodeId))
                        .toList())
                .build();
    }

    /**
     * Marks all data as outdated, because other data replaces it. That includes the source of an earlier move, which is
     * then no longer a duplicate of the current data.
     */
    public static Volume withoutCurrent(Volume volume) {
        Volume.Builder changed = RecoveryPoints.clear(volume).toBuilder()
                .clearRestored()
                .clearUndecided()
                .clearAssignments();
        changed.getLocationsBuilderList().stream()
                .filter(location -> location.getState() != VolumeLocation.State.INCOMPLETE)
                .forEach(location -> location.setState(VolumeLocation.State.OUTDATED));
        return changed.build();
    }

    /** Returns whether the node has reported that the data was deleted, or that tasks have continued elsewhere. */
    public static boolean isUnusable(VolumeLocation location) {
        VolumeData data = location.getData();
        return location.hasData() && (!data.getExists() || data.getMarker().hasOutdatedAt());
    }

    /** Describes a node's report on a volume in the terms of a host path. */
    public static HostPathState state(VolumeData data) {
        if (!data.getExists()) {
            return HostPathState.PATH_MISSING;
        }
        return data.getHasContent() ? HostPathState.PATH_PRESENT : HostPathState.PATH_EMPTY;
    }

    /** Returns whether a move is queued or running. */
    public static boolean isMoving(Volume volume) {
        VolumeMove.Phase phase = volume.getMove().getPhase();
        return volume.hasMove() && phase != VolumeMove.Phase.COMPLETED && phase != VolumeMove.Phase.FAILED;
    }

    /** Returns the host name of the location's node, or the node's ID if it has no host name. */
    public static String nodeName(VolumeLocation location) {
        return location.getHostname().isEmpty() ? location.getNodeId() : location.getHostname();
    }

    /** Records whether the node may have the temporary files of a backup or a restore. */
    public static Volume withRestoreFiles(Volume volume, String nodeId, boolean present) {
        List<String> others = volume.getBackup().getRestoreNodeIdsList().stream()
                .filter(id -> !id.equals(nodeId))
                .toList();
        VolumeBackupStatus.Builder status =
                volume.getBackup().toBuilder().clearRestoreNodeIds().addAllRestoreNodeIds(others);
        return volume.toBuilder()
                .setBackup(present ? status.addRestoreNodeIds(nodeId) : status)
                .build();
    }

    /** Makes the node's data the only current data, which also ends the wait for a restore. The services follow. */
    public static Volume switchedTo(Volume volume, Node node, VolumeData data) {
        VolumeLocation.Builder location = location(node, VolumeLocation.State.CURRENT, data).toBuilder();
        records(volume).forEach(record -> location.putAllServices(record.getServicesMap()));
        return with(withoutCurrent(volume), location.build()).toBuilder()
                .setSearched(true)
                .clearPendingRestore()
                .build();
    }

    public static VolumeLocation location(Node node, VolumeLocation.State state, VolumeData data) {
        return on(node, VolumeLocation.newBuilder())
                .setState(state)
                .setData(data)
                .build();
    }

    /** Returns whether the tasks that mount the volume are kept stopped. */
    public static boolean stopsTasks(Volume volume) {
        return volume.getLock().getStopsTasks() || volume.hasPendingRestore();
    }
}
