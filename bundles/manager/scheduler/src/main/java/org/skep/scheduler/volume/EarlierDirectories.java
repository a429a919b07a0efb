package org.skep.scheduler.volume;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.volume.HostPathState;
import org.skep.store.placement.PlacementNode;
import org.skep.store.placement.SourceCopies;
import org.skep.store.volume.MountSource;
import org.skep.store.volume.MountSources;
import org.skep.store.volume.NodePaths;
import org.skep.store.volume.NodePaths.Writer;
import org.skep.store.volume.VolumeUse;

/** Finds the data for a task without a record of its sources, for example after its service was created again. */
final class EarlierDirectories {
    private final SourceCopies copies;
    private final MountSource source;
    private final List<Directory> directories;

    /** @param writers the latest first; not empty */
    private record Directory(Node node, List<Writer> writers) {
        Writer lastWriter() {
            return writers.get(0);
        }

        Directory only(Predicate<Writer> selected) {
            return new Directory(node, writers.stream().filter(selected).toList());
        }
    }

    EarlierDirectories(SourceCopies copies, MountSource source) {
        this.copies = copies;
        this.source = source;
        Stream<Node> removed =
                copies.view().cluster().stream().flatMap(cluster -> cluster.getFormerHostsList().stream());
        List<Directory> all = Stream.concat(copies.view().nodes().all().stream(), removed)
                .map(node -> new Directory(node, new NodePaths(copies.view(), node).writers(source)))
                .toList();
        // A service that has left a directory may be the same application, or may have moved the application's data.
        Set<String> predecessors = all.stream()
                .flatMap(directory -> directory.writers().stream())
                .filter(writer -> writer.hasLeft() && writer.since().isAfter(Instant.EPOCH))
                .map(Writer::service)
                .collect(Collectors.toSet());
        Map<String, Directory> byHost = new HashMap<>();
        // A host that has joined again replaces its former node.
        all.stream()
                .map(directory -> directory.only(writer -> isOwn(writer) || predecessors.contains(writer.service())))
                .filter(directory -> !directory.writers().isEmpty())
                .forEach(directory -> byHost.merge(
                        directory.node().getDescription().getHostname()
                                + directory.lastWriter().since(),
                        directory,
                        (first, second) -> hasResponded(second.node()) ? second : first));
        directories = List.copyOf(byHost.values());
    }

    /** Returns the nodes that the task prefers; empty if the task must wait for {@link #findLastNodes}. */
    List<PlacementNode> select(List<PlacementNode> nodes) {
        if (!new VolumeUse(copies.view()).isSingleSlot(copies.task(), Mount.getDefaultInstance())) {
            return filter(
                            nodes,
                            node -> source.holdsData()
                                    && hasFiles(node)
                                    && directoryOn(node).isPresent()
                                    && node.active(copies.task().getServiceId()) == 0)
                    .orElse(nodes);
        }
        MountSources sources = new MountSources(copies.view());
        List<Node> lastNodes = findLastNodes();
        Optional<List<PlacementNode>> besideWriter = filter(nodes, this::runsWriter)
                .filter(any -> sources.lastUse(copies.task(), source).isEmpty());
        if (!source.holdsData()) {
            return besideWriter
                    .or(() -> filter(nodes, node -> lastNodes.stream()
                            .anyMatch(last -> last.getId().equals(node.nodeId()))))
                    .orElse(nodes);
        }
        if (besideWriter.isPresent() && sources.isJob(copies.task())) {
            return besideWriter.get();
        }
        if (lastNodes.isEmpty()) {
            return filter(nodes, this::hasCopy)
                    .or(() -> besideWriter)
                    .or(() -> filter(
                            nodes,
                            node -> hasFiles(node)
                                    && directoryOn(node)
                                            .filter(this::isOutdated)
                                            .isEmpty()))
                    .or(() -> filter(nodes, node -> !hasFiles(node)))
                    .orElse(nodes);
        }
        if (lastNodes.size() > 1) {
            return filter(nodes, this::hasCopy).orElse(List.of());
        }
        boolean mayHaveData = mayHaveFiles(lastNodes.get(0));
        Predicate<PlacementNode> isLast =
                node -> node.nodeId().equals(lastNodes.get(0).getId());
        return filter(nodes, node -> mayHaveData && isLast.test(node))
                .or(() -> filter(nodes, this::hasCopy))
                // Without its files, the service starts again, but never on an outdated directory.
                .or(() -> filter(nodes, isLast))
                .or(() -> filter(nodes, node -> !mayHaveData && !hasFiles(node)))
                .orElse(List.of());
    }

    /** Returns the nodes on which earlier services have last left files for a new replica. The user must choose among several. */
    List<Node> findLastNodes() {
        MountSources sources = new MountSources(copies.view());
        if (sources.lastUse(copies.task(), source).isPresent() || sources.mayStartEmpty(copies.task())) {
            return List.of();
        }
        List<Directory> newestFirst = directories.stream()
                .filter(directory -> isOwn(directory) || mayHaveFiles(directory.node()) || replacesFiles(directory))
                .filter(directory -> !isOutdated(directory) && !copies.isSentAwayFrom(directory.node()))
                .sorted(Comparator.comparing(
                                (Directory directory) -> directory.lastWriter().since())
                        .reversed())
                .toList();
        boolean isEvident = !newestFirst.isEmpty() && isOwn(newestFirst.get(0).lastWriter());
        return newestFirst.stream()
                .limit(isEvident ? 1 : newestFirst.size())
                .map(Directory::node)
                .toList();
    }

    /** Returns whether the node runs another replicated service that writes to a local directory. */
    private boolean runsWriter(PlacementNode node) {
        return hasFiles(node)
                && !copies.search().isShared(source, node.nodeId())
                && new NodePaths(copies.view(), node.node())
                        .writers(source).stream()
                                .filter(writer -> !writer.hasLeft() && !isOwn(writer))
                                .flatMap(writer -> copies.view().services().named(writer.service()).stream())
                                .anyMatch(service ->
                                        service.getSpec().hasReplicated() && node.active(service.getId()) > 0);
    }

    /** Returns whether the task's own service has last used this directory. */
    private boolean isOwn(Directory directory) {
        return directory.writers().stream().anyMatch(writer -> isOwn(writer) && !hasMovedOn(writer));
    }

    private boolean isOwn(Writer writer) {
        return writer.service().equals(copies.task().getServiceAnnotations().getName());
    }

    /** Skep cannot distinguish a renamed service from an unrelated service, so all writers must have left. */
    private boolean isOutdated(Directory directory) {
        return directory.writers().stream().allMatch(this::hasMovedOn);
    }

    /** Such a directory counts even after its deletion, so that its outdated predecessor does not take its place. */
    private boolean replacesFiles(Directory directory) {
        return directories.stream()
                .filter(earlier -> mayHaveFiles(earlier.node()))
                .flatMap(earlier -> earlier.writers().stream())
                .anyMatch(writer -> hasMovedTo(writer, directory));
    }

    private boolean hasMovedOn(Writer writer) {
        return directories.stream().anyMatch(other -> hasMovedTo(writer, other));
    }

    private static boolean hasMovedTo(Writer writer, Directory directory) {
        return directory.writers().stream()
                .anyMatch(later -> later.service().equals(writer.service())
                        && later.since().isAfter(writer.since()));
    }

    /** Returns whether the node's files are neither older data of the service, nor the data of another service. */
    private boolean hasCopy(PlacementNode node) {
        return copies.hasCopy(source, node.nodeId())
                && (copies.search().isShared(source, node.nodeId())
                        || directoryOn(node).isEmpty());
    }

    private Optional<Directory> directoryOn(PlacementNode node) {
        return directories.stream()
                .filter(directory -> directory.node().getId().equals(node.nodeId()))
                .findFirst();
    }

    private boolean mayHaveFiles(Node node) {
        return !hasResponded(node)
                || state(node.getId()) == HostPathState.PATH_PRESENT
                || state(node.getId()) == HostPathState.PATH_UNKNOWN;
    }

    private static Optional<List<PlacementNode>> filter(List<PlacementNode> nodes, Predicate<PlacementNode> selected) {
        return Optional.of(nodes.stream().filter(selected).toList()).filter(found -> !found.isEmpty());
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
