package org.skep.control.server.volume;

import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.protocol.AnonymousVolume;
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
    private record Series(String serviceId, long slot, String target, boolean renewed) {
        static Series of(KeptVolume volume) {
            return new Series(volume.getServiceId(), volume.getSlot(), volume.getTarget(), volume.getRenewed());
        }
    }

    void run(View view) throws InterruptedException {
        for (Node node : view.nodes().all()) {
            if (VolumeNodes.isReady(node) && node.getDescription().getKeptVolumesCount() > 0) {
                run(view, node);
            }
        }
    }

    private void run(View view, Node node) throws InterruptedException {
        // The deletion would also remove the container and the log of a task in the history.
        Set<String> inHistory = view.tasks().onNode(node.getId()).stream()
                .flatMap(task -> task.getStatus().getAnonymousVolumesList().stream())
                .map(AnonymousVolume::getName)
                .collect(Collectors.toSet());
        Map<String, OldCopy.Reason> expiring = new OldCopies(view)
                .kept(node)
                .filter(OldCopies::expires)
                .collect(Collectors.toMap(copy -> copy.getVolume().getName(), OldCopy::getReason));
        Set<Series> seen = new HashSet<>();
        for (KeptVolume volume : node.getDescription().getKeptVolumesList().reversed()) {
            String name = volume.getName();
            ReachRequest.Builder request = ReachRequest.newBuilder();
            try {
                if (expiring.get(name) == OldCopy.Reason.RENEWED
                        && !inHistory.contains(name)
                        && !seen.add(Series.of(volume))) {
                    nodes.delete(node, name, /* external= */ true);
                } else if (!expiring.containsKey(name) && volume.hasExpiresAt()) {
                    nodes.change(
                            node, request.setOldCopy(OldCopyStep.newBuilder().setKeep(name)));
                } else if (expiring.containsKey(name)
                        && Times.instant(volume.getExpiresAt()).isBefore(clock.instant())) {
                    // A volume without a time gets its time.
                    nodes.change(
                            node, request.setOldCopy(OldCopyStep.newBuilder().setExpire(name)));
                }
            } catch (SkepException e) {
                LOG.debug("cannot expire volume {}: {}", name, e.getMessage());
            }
        }
    }
}
