package org.skep.control.server.volume;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeReport;
import org.skep.store.View;

/**
 * Merges the nodes' reports on a volume into the volume's locations.
 *
 * @param reports by node ID
 */
record FoundCopies(View view, String name, Map<String, VolumeReport> reports) {

    /** Returns the volume with the result of a search. */
    Volume addTo(Volume volume) {
        Volume found = volume.getRestored() ? verify(followHosts(volume)) : volume;
        boolean hasCurrent = !VolumeLocations.current(found).isEmpty();
        List<Node> unrecorded = unrecorded(found);
        // If all copies are marked, the task is rejected until the user chooses, instead of starting empty.
        boolean anyUnmarked = unrecorded.stream().anyMatch(this::isUsable);
        for (Node node : unrecorded) {
            boolean current = !hasCurrent && (isUsable(node) || !anyUnmarked);
            found = withLocation(found, node, current ? VolumeLocation.State.CURRENT : VolumeLocation.State.OUTDATED);
        }
        return found.toBuilder().setSearched(true).build();
    }

    /** Returns the volume with all copies that exist now, for display. */
    Volume describe(Volume volume) {
        Volume described = volume;
        for (Node node : answering().toList()) {
            Optional<VolumeLocation> recorded = VolumeLocations.find(volume, node.getId());
            if (!data(node).getExists()) {
                described = VolumeLocations.without(described, node.getId());
            } else if (recorded.isPresent() || data(node).getHasContent()) {
                VolumeData data =
                        recorded.map(VolumeLocation::getData).orElse(VolumeData.getDefaultInstance()).toBuilder()
                                .clearHasContent()
                                .clearExternal()
                                .mergeFrom(data(node))
                                .build();
                described = VolumeLocations.with(
                        described,
                        VolumeLocations.location(
                                node,
                                recorded.map(VolumeLocation::getState).orElse(VolumeLocation.State.OUTDATED),
                                data));
            }
        }
        return described;
    }

    /** The managers of a restored swarm join it with new node IDs. */
    private Volume followHosts(Volume volume) {
        Volume followed = volume;
        for (Node node : unrecorded(volume)) {
            for (VolumeLocation old : volume.getLocationsList()) {
                if (VolumeLocations.isOnHostOf(old, node) && !reports.containsKey(old.getNodeId())) {
                    Volume renamed = VolumeLocations.with(
                            VolumeLocations.without(followed, old.getNodeId()),
                            old.toBuilder().setNodeId(node.getId()).build());
                    followed = withLocation(renamed, node, old.getState());
                }
            }
        }
        return followed;
    }

    /**
     * Corrects the locations from a backup of the swarm. Any copy that is not marked as outdated may be the newest,
     * unless a task still runs on the recorded copy.
     */
    private Volume verify(Volume volume) {
        List<Node> recorded = answering()
                .filter(node -> VolumeLocations.isCurrentOn(volume, node.getId()))
                .toList();
        List<Node> others = recorded.stream().anyMatch(node -> data(node).getInUse())
                ? List.of()
                : answering()
                        .filter(node -> isUsable(node) && !recorded.contains(node))
                        .toList();
        Volume verified = volume;
        for (Node node : recorded) {
            verified = withLocation(verified, node, VolumeLocation.State.CURRENT);
        }
        for (Node node : others) {
            verified = withLocation(verified, node, VolumeLocation.State.CURRENT);
        }
        if (VolumeLocations.current(verified).stream().anyMatch(copy -> !VolumeLocations.isUnusable(copy))) {
            for (Node node : recorded) {
                if (!data(node).getExists()) {
                    verified = VolumeLocations.without(verified, node.getId());
                } else if (data(node).getMarker().hasOutdatedAt()) {
                    verified = withLocation(verified, node, VolumeLocation.State.OUTDATED);
                }
            }
        }
        List<VolumeLocation> current = VolumeLocations.current(verified);
        // The data may have moved to a host that has yet to join.
        boolean missing = !current.isEmpty() && current.stream().allMatch(VolumeLocations::isUnusable);
        return verified.toBuilder()
                .setUndecided(current.size() > 1 && (volume.getUndecided() || !others.isEmpty()))
                .setRestored(missing || !allHostsAnswered())
                .build();
    }

    /** A former node of a host that has joined again never answers. */
    private boolean allHostsAnswered() {
        return view.nodes().all().stream()
                .allMatch(node -> reports.containsKey(node.getId())
                        ? reports.get(node.getId()).containsVolumes(name)
                        : answering()
                                .anyMatch(other -> VolumeLocations.isHost(
                                        other,
                                        node.getDescription().getHostId(),
                                        node.getDescription().getHostname())));
    }

    private Stream<Node> answering() {
        return view.nodes().all().stream()
                .filter(node -> reports.getOrDefault(node.getId(), VolumeReport.getDefaultInstance())
                        .containsVolumes(name));
    }

    private List<Node> unrecorded(Volume volume) {
        return answering()
                .filter(node -> data(node).getHasContent()
                        && VolumeLocations.find(volume, node.getId()).isEmpty())
                .toList();
    }

    private boolean isUsable(Node node) {
        return data(node).getHasContent() && !data(node).getMarker().hasOutdatedAt();
    }

    private VolumeData data(Node node) {
        return reports.get(node.getId()).getVolumesOrThrow(name);
    }

    private Volume withLocation(Volume volume, Node node, VolumeLocation.State state) {
        Volume changed = VolumeLocations.with(volume, node, state);
        return VolumeLocations.with(
                changed,
                VolumeLocations.find(changed, node.getId()).orElseThrow().toBuilder()
                        // The data may have been restored or moved back since the record was written.
                        .clearDirectory()
                        .setData(data(node).toBuilder().clearInUse().clearOtherContainers())
                        .build());
    }
}
