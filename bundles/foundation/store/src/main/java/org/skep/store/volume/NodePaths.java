package org.skep.store.volume;

import com.google.protobuf.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.protocol.MountedPath;
import org.skep.protocol.MountedPath.Origin;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.UsedMountSource;
import org.skep.protocol.volume.HostPathState;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * The history of a node's bind directories. A directory outlasts the service that has created it, and must not pass for
 * a copy of another node's data.
 */
public record NodePaths(View view, Node node) {
    // These limits keep the node object small.
    private static final int MAX_PATHS = 500;
    private static final int MAX_WRITERS = 10;
    private static final int MAX_FORMER_HOSTS = 10;

    /** Keeps the history of a removed node, whose host may join again. */
    public static void keep(Transaction tx, Node removed) {
        tx.cluster()
                .filter(any -> removed.getMountedPathsCount() > 0)
                .ifPresent(cluster -> tx.update(cluster.toBuilder()
                        .clearFormerHosts()
                        .addFormerHosts(Node.newBuilder()
                                .setDescription(NodeDescription.newBuilder()
                                        .setHostname(removed.getDescription().getHostname()))
                                .addAllMountedPaths(removed.getMountedPathsList()))
                        .addAllFormerHosts(cluster.getFormerHostsList().stream()
                                .limit(MAX_FORMER_HOSTS - 1)
                                .toList())
                        .build()));
    }

    /** A host that has joined again has the directories of its former node. */
    private List<MountedPath> paths() {
        Stream<Node> former = Stream.concat(
                view.nodes().all().stream().filter(other -> other.getStatus().getState() != NodeStatus.State.READY),
                view.cluster().stream().flatMap(cluster -> cluster.getFormerHostsList().stream()));
        return Stream.concat(Stream.of(node), former)
                .filter(other -> other.getMountedPathsCount() > 0
                        && other.getDescription()
                                .getHostname()
                                .equals(node.getDescription().getHostname()))
                .findFirst()
                .orElse(node)
                .getMountedPathsList();
    }

    /** Returns whether Skep may have created the directory, for example for a backup agent. */
    public boolean mayBeCreated(MountSource source) {
        return atOrBelow(source).anyMatch(path -> path.getOrigin() != Origin.EXISTED);
    }

    /** Returns whether the directory had files when a task last started, or a task can write to the directory. */
    public boolean hasFiles(MountSource source) {
        return atOrBelow(source).anyMatch(path -> path.getHadFiles() || path.getWritersCount() > 0);
    }

    /**
     * @param since when the service last came to the node; the epoch for a global service
     * @param hasLeft whether the service was removed, or has stopped using the directory
     * @param hasMoved whether the service uses the path only on other nodes now
     */
    public record Writer(String service, Instant since, boolean hasLeft, boolean hasMoved) {}

    /** Returns the services that have written to the directory, the latest first. */
    public List<Writer> writers(MountSource source) {
        return find(source).stream()
                .flatMap(path -> path.getWritersMap().entrySet().stream())
                .map(writer -> writer(writer.getKey(), Times.instant(writer.getValue()), source))
                .sorted(Comparator.comparing(Writer::since).reversed())
                .toList();
    }

    private Writer writer(String name, Instant since, MountSource source) {
        Optional<Service> service = view.services().named(name);
        List<String> hostnames = service.stream()
                .flatMap(found -> found.getUsedSourcesList().stream())
                .filter(used -> used.getSource().equals(source.name()))
                .map(UsedMountSource::getHostname)
                .toList();
        // A global service has no records of its sources, because its tasks never change their nodes.
        boolean isHere = hostnames.contains(Names.of(node))
                || service.map(Service::getSpec)
                        .filter(spec -> spec.hasGlobal() || spec.hasGlobalJob())
                        .isPresent();
        return new Writer(name, since, !isHere, !isHere && !hostnames.isEmpty());
    }

    /** Returns whether Skep may have created the directory, and only other services have written to it. */
    public boolean hasOnlyOtherWriters(MountSource source, Task task) {
        return find(source)
                        .filter(path -> path.containsWriters(serviceName(task)))
                        .isEmpty()
                && atOrBelow(source).anyMatch(path -> path.getOrigin() != Origin.EXISTED && path.getWritersCount() > 0);
    }

    /** Returns whether another service has written to the directory, and was removed or runs elsewhere now. */
    public boolean hasFormerWriter(MountSource source, Task task) {
        return writers(source).stream()
                .anyMatch(writer -> writer.hasLeft() && !writer.service().equals(serviceName(task)));
    }

    /** Returns whether the task's service has written to the directory since the upgrade that records its origin. */
    public boolean isWrittenBy(MountSource source, Task task) {
        return find(source)
                .filter(path -> path.getOrigin() != Origin.UNKNOWN && path.containsWriters(serviceName(task)))
                .isPresent();
    }

    /**
     * Returns the node with the record of a task's start.
     *
     * @param isNewHere whether the task's slot has last used a source elsewhere
     */
    Node withStart(Task task, List<MountSource> sources, Predicate<MountSource> isNewHere) {
        List<MountedPath> paths = new ArrayList<>(paths());
        for (MountSource source : sources) {
            Optional<MountedPath> earlier = paths.stream()
                    .filter(path -> path.getPath().equals(source.name()))
                    .findFirst();
            HostPathState state = stateBeforeStart(task, source);
            Origin origin = !source.autoCreated()
                    ? Origin.EXISTED
                    : switch (state) {
                        case PATH_MISSING -> Origin.CREATED;
                        case PATH_EMPTY, PATH_PRESENT -> Origin.EXISTED;
                        default -> Origin.UNKNOWN;
                    };
            MountedPath.Builder next = earlier.map(MountedPath::toBuilder)
                    .orElse(MountedPath.newBuilder().setPath(source.name()).setOrigin(origin));
            if (state != HostPathState.PATH_UNKNOWN) {
                next.setHadFiles(state == HostPathState.PATH_PRESENT);
            }
            if (origin == Origin.CREATED) {
                next.setOrigin(origin);
            }
            if (source.holdsData() && (isNewHere.test(source) || !next.containsWriters(serviceName(task)))) {
                // A global service has separate data on each node, so none of its directories is the newest.
                next.putWriters(
                        serviceName(task),
                        new VolumeUse(view).isGlobal(task)
                                ? Timestamp.getDefaultInstance()
                                : task.getMeta().getCreatedAt());
            }
            if (next.getWritersCount() > MAX_WRITERS) {
                next.removeWriters(Collections.min(
                                next.getWritersMap().entrySet(),
                                Comparator.comparing(writer -> Times.instant(writer.getValue())))
                        .getKey());
            }
            earlier.ifPresentOrElse(old -> paths.set(paths.indexOf(old), next.build()), () -> paths.add(next.build()));
        }
        return node.toBuilder()
                .clearMountedPaths()
                .addAllMountedPaths(paths.subList(Math.max(0, paths.size() - MAX_PATHS), paths.size()))
                .build();
    }

    private static HostPathState stateBeforeStart(Task task, MountSource source) {
        return task.getStatus().getPathsBeforeStartMap().entrySet().stream()
                .filter(entry -> MountSource.normalize(entry.getKey()).equals(source.name()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(HostPathState.PATH_UNKNOWN);
    }

    private static String serviceName(Task task) {
        return task.getServiceAnnotations().getName();
    }

    private Optional<MountedPath> find(MountSource source) {
        return atOrBelow(source)
                .filter(path -> path.getPath().equals(source.name()))
                .findFirst();
    }

    /** A mount also creates the parents of its directory. */
    private Stream<MountedPath> atOrBelow(MountSource source) {
        return paths().stream().filter(path -> (path.getPath() + "/").startsWith(source.name() + "/"));
    }
}
