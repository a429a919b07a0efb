package org.skep.docker.json;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMove;
import org.skep.rules.volume.VolumeSummary;

/** Converts volumes to and from Docker API JSON. */
public final class VolumeTree {

    private static final Shape<VolumeSpec, VolumeSpec.Builder> CREATE_REQUEST = Shape.of(
                    VolumeSpec::newBuilder, VolumeSpec.Builder::build)
            .withAnnotations(VolumeSpec::getAnnotations, VolumeSpec.Builder::getAnnotationsBuilder)
            .requestOnly(
                    "Driver", Form.TEXT, (spec, name) -> spec.getDriverBuilder().setName(name))
            .requestOnly(
                    "DriverOpts",
                    Form.LABELS,
                    (spec, options) -> spec.getDriverBuilder().putAllOptions(options))
            .unsupported("ClusterVolumeSpec");

    private VolumeTree() {}

    /** Parses a volume create request. */
    public static VolumeSpec spec(JsonValue json) {
        return CREATE_REQUEST.read(json);
    }

    public static Map<String, Object> of(Volume volume) {
        Tree tree = new Tree()
                .put("CreatedAt", Tree.time(volume.getMeta().getCreatedAt()))
                .put("Driver", VolumeLocations.driver(volume).getName())
                .put("Labels", Tree.sorted(volume.getSpec().getAnnotations().getLabelsMap()))
                .put("Name", volume.getSpec().getAnnotations().getName())
                .put("Options", Tree.sorted(VolumeLocations.driver(volume).getOptionsMap()))
                .put("Scope", "global");
        Map<String, Object> status = status(volume);
        return (status.isEmpty() ? tree : tree.put("Status", status)).build();
    }

    /** Docker leaves the content of {@code Status} to the volume's driver. */
    private static Map<String, Object> status(Volume volume) {
        Map<String, Object> status = new LinkedHashMap<>();
        String relocate = new VolumeSummary(volume).relocate();
        if (!relocate.isEmpty()) {
            status.put("Relocate", relocate);
        }
        if (volume.getSpec().hasRestoreAfter()) {
            status.put("RestoreAfter", Tree.nanos(volume.getSpec().getRestoreAfter()));
        }
        if (volume.getLocationsCount() > 0) {
            status.put(
                    "Nodes",
                    volume.getLocationsList().stream().map(VolumeTree::location).toList());
        }
        if (volume.hasLock()) {
            status.put("Operation", volume.getLock().getOperation());
        }
        if (volume.hasMove()) {
            VolumeMove move = volume.getMove();
            status.put(
                    "Move",
                    new Tree()
                            .put("From", move.getFromNodeId())
                            .put("To", move.getToNodeId())
                            .put("Phase", move.getPhase().name().toLowerCase(Locale.ROOT))
                            .put("TotalBytes", move.getTotalBytes())
                            .put("TransferredBytes", move.getTransferredBytes())
                            .put("Error", move.getError())
                            .build());
        }
        if (VolumeBackupTree.hasBackups(volume)) {
            status.put("Backups", VolumeBackupTree.backups(volume));
        }
        return status;
    }

    private static Map<String, Object> location(VolumeLocation location) {
        VolumeData data = location.getData();
        Tree tree = new Tree()
                .put("NodeID", location.getNodeId())
                .put("Hostname", location.getHostname())
                .put("State", location.getState().name().toLowerCase(Locale.ROOT))
                .put("Size", data.hasSizeBytes() ? data.getSizeBytes() : -1L)
                .put("Directory", data.getDirectory())
                .put("External", data.getExternal());
        return (data.getUnusedDirectory().isEmpty() ? tree : tree.put("UnusedDirectory", data.getUnusedDirectory()))
                .build();
    }
}
