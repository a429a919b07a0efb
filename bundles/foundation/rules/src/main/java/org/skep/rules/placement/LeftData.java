package org.skep.rules.placement;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Node;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.OldCopy;
import org.skep.rules.volume.OldCopies;
import org.skep.rules.volume.RecoveryAdvice;
import org.skep.rules.volume.VolumeIndexes;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** The data that stays on a node after a drain. */
record LeftData(View view, Node node, List<Volume> movingVolumes) {
    /** @param hasFiles tests the name of an anonymous volume */
    List<String> describe(Predicate<String> hasFiles) {
        List<Volume> moving = movingVolumes.stream()
                .flatMap(volume -> new VolumeUse(view).movingTogether(volume, node.getId()).stream())
                .filter(HostPaths::isVolume)
                .toList();
        Stream<String> sources = view.volumes()
                .by(VolumeIndexes.BY_NODE)
                .get(node.getId())
                .filter(volume -> !moving.contains(volume) && VolumeLocations.hasLocalDataOn(volume, node.getId()))
                .map(volume -> VolumeLocations.describe(volume) + " stays on the node"
                        + new RecoveryAdvice(volume)
                                .move()
                                .map("; to move the data, "::concat)
                                .orElse(""))
                .sorted();
        List<OldCopy> old = new OldCopies(view).onNode(node);
        List<String> copies = old.stream()
                .filter(copy -> copy.getReason() == OldCopy.Reason.REPLACED
                        || copy.getVolume().getOfPlugin()
                        || hasFiles.test(copy.getVolume().getName()))
                .map(copy -> "old copy " + copy.getId() + " of " + OldCopies.describeOwner(copy) + " stays on the node")
                .toList();
        Stream<String> stopped = node.getDescription().getKeptVolumesList().stream()
                .filter(volume -> view.services()
                                .get(volume.getServiceId())
                                .filter(service -> ServiceDefaults.isStopped(service.getSpec()))
                                .isPresent()
                        && old.stream().noneMatch(copy -> copy.getVolume().equals(volume))
                        && hasFiles.test(volume.getName()))
                .map(volume -> "the anonymous volume of the stopped service " + volume.getService() + " at "
                        + volume.getTarget()
                        + " stays on the node; the service starts without those files on another node");
        return Stream.of(
                        sources,
                        stopped,
                        copies.stream(),
                        Stream.of(OldCopies.COMMANDS).filter(_ -> !copies.isEmpty()))
                .flatMap(lines -> lines)
                .toList();
    }
}
