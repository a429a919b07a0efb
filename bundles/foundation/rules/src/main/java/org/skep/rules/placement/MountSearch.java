package org.skep.rules.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.SourceDirectory;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.rules.StockEngine;

/** One request to each of some nodes, for the host paths and volumes that the node has. */
public final class MountSearch implements AutoCloseable {
    public static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private static final Duration WAIT_INTERVAL = Duration.ofMillis(5);

    /** Tasks wait for the search, so it ends without the nodes that do not respond in time. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, NodeRequest> requests = new HashMap<>();
    private final Set<String> names;
    private final Instant start;

    /** @param names absolute paths, and names of volumes */
    public MountSearch(NodeRequestBroker broker, Collection<Node> nodes, Set<String> names, Instant start) {
        this(broker, nodes, names, start, /* measure= */ false);
    }

    MountSearch(NodeRequestBroker broker, Collection<Node> nodes, Set<String> names, Instant start, boolean measure) {
        this.start = start;
        this.names = Set.copyOf(names);
        ReachRequest.Builder request = ReachRequest.newBuilder();
        VolumeQuery.Builder query = request.getVolumeQueryBuilder().setMeasure(measure);
        for (String name : new TreeSet<>(names)) {
            if (name.startsWith("/")) {
                query.addPaths(name);
            } else {
                query.addNames(name);
            }
        }
        for (Node node : nodes) {
            if (!names.isEmpty() && canRespond(node)) {
                requests.put(node.getId(), NodeRequest.start(broker, node.getId(), request.build()));
            }
        }
    }

    static boolean canRespond(Node node) {
        return node.getStatus().getState() == NodeStatus.State.READY && !StockEngine.runsOn(node);
    }

    public Set<String> names() {
        return names;
    }

    /** Returns whether a new search would send no further question. */
    public boolean covers(Collection<Node> nodes, Set<String> wanted) {
        return names.containsAll(wanted)
                && nodes.stream().allMatch(node -> !canRespond(node) || requests.containsKey(node.getId()));
    }

    public boolean isDone(Instant now) {
        return requests.values().stream().allMatch(NodeRequest::isDone)
                || Duration.between(start, now).abs().compareTo(TIMEOUT) >= 0;
    }

    /** Waits for the responses, and cancels the remaining requests. */
    public MountSearch await() {
        try {
            for (Instant now = start; !isDone(now); now = now.plus(WAIT_INTERVAL)) {
                Thread.sleep(WAIT_INTERVAL.toMillis());
            }
            return this;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "interrupted while searching the nodes", "try again");
        } finally {
            close();
        }
    }

    /** Returns the result of {@link SharedPaths#identify} on the node; empty if unknown. */
    String pathId(String path, String nodeId) {
        return report(nodeId).getPathIdsOrDefault(path, "");
    }

    SourceDirectory directory(String name, String nodeId) {
        return report(nodeId).getDirectoriesOrDefault(name, SourceDirectory.getDefaultInstance());
    }

    public HostPathState state(String name, String nodeId) {
        VolumeReport report = report(nodeId);
        return report.containsVolumes(name)
                ? VolumeLocations.state(report.getVolumesOrThrow(name))
                : report.getPathsOrDefault(name, HostPathState.PATH_UNKNOWN);
    }

    /** Returns whether the node's engine mounts the volume from a device or a plug-in. */
    boolean hasEngineVolume(String name, String nodeId) {
        VolumeData data = report(nodeId).getVolumesOrDefault(name, VolumeData.getDefaultInstance());
        return data.getExists() && data.getDirectory().isEmpty();
    }

    /** Returns empty if the node has not measured the volume. */
    Optional<Long> sizeBytes(String name, String nodeId) {
        return Optional.ofNullable(report(nodeId).getVolumesMap().get(name))
                .filter(VolumeData::hasSizeBytes)
                .map(VolumeData::getSizeBytes);
    }

    private VolumeReport report(String nodeId) {
        return Optional.ofNullable(requests.get(nodeId))
                .flatMap(NodeRequest::response)
                .map(FromNode::getVolumeReport)
                .filter(found -> found.getProblem().isEmpty())
                .orElse(VolumeReport.getDefaultInstance());
    }

    @Override
    public void close() {
        requests.values().forEach(NodeRequest::cancel);
    }
}
