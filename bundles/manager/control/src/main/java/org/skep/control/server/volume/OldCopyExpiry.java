package org.skep.control.server.volume;

import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.protocol.AnonymousVolume;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Times;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.volume.KeptVolume;
import org.skep.protocol.volume.OldCopy;
import org.skep.protocol.volume.OldCopyStep;
import org.skep.rules.volume.OldCopies;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the anonymous volumes of removed services, and renewed volumes, expire. A replica keeps only its newest. */
record OldCopyExpiry(VolumeNodes nodes, InstantSource clock) {
    private static final Logger LOG = LoggerFactory.getLogger(OldCopyExpiry.class);

    /** The volumes of a job or a pre-start step do not replace the volume of the replica. */
    private record Series(String serviceId, long slot, String target, boolean renewed) {}

    void run(View view) throws InterruptedException {
        for (Node node : view.nodes().all()) {
            try {
                if (VolumeNodes.isReady(node) && node.getDescription().getKeptVolumesCount() > 0) {
                    run(view, node);
                }
            } catch (SkepException e) {
                LOG.debug("cannot delete the expired copies on {}: {}", Names.of(node), e.getMessage());
            }
        }
    }

    private void run(View view, Node node) throws InterruptedException {
        // The deletion would also remove the container and the log of a task in the history.
        Set<String> inHistory = view.tasks().onNode(node.getId()).stream()
                .flatMap(task -> task.getStatus().getAnonymousVolumesList().stream())
                .map(AnonymousVolume::getName)
                .collect(Collectors.toSet());
        List<KeptVolume> expiring = new OldCopies(view)
                .kept(node)
                .filter(OldCopies::expires)
                .map(OldCopy::getVolume)
                .toList();
        Set<Series> seen = new HashSet<>();
        for (KeptVolume volume : expiring.reversed()) {
            if (!inHistory.contains(volume.getName())
                    && !seen.add(new Series(
                            volume.getServiceId(), volume.getSlot(), volume.getTarget(), volume.getRenewed()))) {
                nodes.delete(node, volume.getName(), /* external= */ true);
            } else if (!volume.hasExpiresAt()
                    || Times.instant(volume.getExpiresAt()).isBefore(clock.instant())) {
                nodes.change(
                        node,
                        ReachRequest.newBuilder()
                                .setOldCopy(OldCopyStep.newBuilder().setExpire(volume.getName())));
            }
        }
    }
}
