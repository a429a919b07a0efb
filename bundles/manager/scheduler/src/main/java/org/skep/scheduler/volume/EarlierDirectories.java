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
        Optional<Node> last = findLastNode();
        if (last.isEmpty()) {
            return filter(nodes, this::hasCopy)
                    .or(() -> findNewest(nodes.stream().filter(this::hasFiles).map(PlacementNode::node))
                            .flatMap(newest ->
                                    filter(nodes, node -> node.nodeId().equals(newest.getId()))))
                    .or(() -> filter(nodes, this::hasFiles))
                    .orElse(nodes);
        }
        boolean mayHaveData = mayHaveFiles(last.get());
        Predicate<PlacementNode> isLast =
                node -> node.nodeId().equals(last.get().getId());
        return filter(nodes, node -> mayHaveData && isLast.test(node))
                .or(() -> filter(nodes, this::hasCopy))
                // Without its files, the service starts again, but never on an outdated directory.
                .or(() -> filter(nodes, isLast))
                .or(() -> filter(nodes, node -> !mayHaveData && !hasFiles(node)))
                .orElse(List.of());
    }

    /** Returns the node on which an earlier service has last left files for a new replica. */
    Optional<Node> findLastNode() {
        MountSources sources = new MountSources(copies.view());
        if (sources.lastUse(copies.task(), source).isPresent() || sources.mayStartEmpty(copies.task())) {
            return Optional.empty();
        }
        Stream<Node> removed =
                copies.view().cluster().stream().flatMap(cluster -> cluster.getFormerHostsList().stream());
        return findNewest(Stream.concat(copies.view().nodes().all().stream(), removed))
                .filter(node -> !copies.isSentAwayFrom(node));
    }

    private Optional<Node> findNewest(Stream<Node> nodes) {
        return nodes.filter(node -> writtenSince(node).isPresent())
                .max(Comparator.comparing((Node node) -> writtenSince(node).orElseThrow())
                        .thenComparing(this::hasResponded));
    }

    /** Returns whether the node's files are neither older data of the service, nor the data of another service. */
    private boolean hasCopy(PlacementNode node) {
        return hasFiles(node)
                && (copies.search().isShared(source, node.nodeId())
                        || !new NodePaths(copies.view(), node.node()).mayBeCreated(source)
                                && writtenSince(node.node()).isEmpty());
    }

    private boolean mayHaveFiles(Node node) {
        return !hasResponded(node)
                || state(node.getId()) == HostPathState.PATH_PRESENT
                || state(node.getId()) == HostPathState.PATH_UNKNOWN;
    }

    private static Optional<List<PlacementNode>> filter(List<PlacementNode> nodes, Predicate<PlacementNode> selected) {
        return Optional.of(nodes.stream().filter(selected).toList()).filter(found -> !found.isEmpty());
    }

    private Optional<Instant> writtenSince(Node node) {
        return new NodePaths(copies.view(), node).writtenByPredecessorSince(source, copies.task());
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
