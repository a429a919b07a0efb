package org.skep.scheduler.volume;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.volume.HostPathState;
import org.skep.store.placement.PlacementNode;
import org.skep.store.placement.SourceCopies;
import org.skep.store.volume.MountSource;
import org.skep.store.volume.MountSources;
import org.skep.store.volume.NodePaths;
import org.skep.store.volume.VolumeUse;

/** Finds the data of a service that was removed and created again, and therefore has no record of its sources. */
record EarlierDirectories(SourceCopies copies, MountSource source) {

    /** Returns the nodes that the task prefers; empty if the task must wait for {@link #findLastNode}. */
    List<PlacementNode> select(List<PlacementNode> nodes) {
        if (!source.holdsData()) {
            return nodes;
        }
        if (!new VolumeUse(copies.view()).isSingleSlot(copies.task(), Mount.getDefaultInstance())) {
            return filter(
                            nodes,
                            node -> hasFiles(node)
                                    && writtenSince(node.node()).isPresent()
                                    && node.active(copies.task().getServiceId()) == 0)
                    .orElse(nodes);
        }
        return findLastNode()
                .map(last -> filter(nodes, node -> node.nodeId().equals(last.getId()))
                        .or(() -> filter(nodes, node -> hasFiles(node) && copies.isCopy(source, node.nodeId())))
                        // After the removal of both the service and its node, the user expects a new start.
                        .or(() -> filter(nodes, node -> last.getId().isEmpty() && !hasFiles(node)))
                        .orElse(List.of()))
                .or(() -> filter(nodes, this::hasFiles))
                .orElse(nodes);
    }

    /** Returns the node on which a service with the same name has last left files for a new replica. */
    Optional<Node> findLastNode() {
        MountSources sources = new MountSources(copies.view());
        if (sources.lastUse(copies.task(), source).isPresent() || sources.mayStartEmpty(copies.task())) {
            return Optional.empty();
        }
        Stream<Node> removed =
                copies.view().cluster().stream().flatMap(cluster -> cluster.getFormerHostsList().stream());
        return Stream.concat(copies.view().nodes().all().stream(), removed)
                .filter(node -> writtenSince(node).isPresent())
                .max(Comparator.comparing((Node node) -> writtenSince(node).orElseThrow())
                        .thenComparing(this::hasResponded))
                .filter(node -> !copies.isSentAwayFrom(node))
                .filter(node -> !hasResponded(node)
                        || state(node.getId()) == HostPathState.PATH_PRESENT
                        || state(node.getId()) == HostPathState.PATH_UNKNOWN);
    }

    private static Optional<List<PlacementNode>> filter(List<PlacementNode> nodes, Predicate<PlacementNode> selected) {
        return Optional.of(nodes.stream().filter(selected).toList()).filter(found -> !found.isEmpty());
    }

    private Optional<Instant> writtenSince(Node node) {
        return new NodePaths(copies.view(), node).writtenSince(source, copies.task());
    }

    private boolean hasResponded(Node node) {
        return copies.search().hasResponded(node.getId());
    }

    private boolean hasFiles(PlacementNode node) {
        return state(node.nodeId()) == HostPathState.PATH_PRESENT;
    }

    private HostPathState state(String nodeId) {
        return copies.search().state(source, nodeId);
    }
}
