package org.skep.store.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.runtime.SharedPaths;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.store.View;
import org.skep.store.volume.MountSource;

/** One request to each node, for the {@link MountSource sources} that the node has. */
public final class MountSearch implements AutoCloseable {
    public static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Tasks wait for the search, so a node that does not respond in time counts as lacking the sources. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, NodeRequest> requests = new HashMap<>();
    private final Set<String> unsupportedNodeIds = new HashSet<>();
    private final Instant start;

    public MountSearch(NodeRequestBroker broker, View view, Collection<MountSource> sources, Instant start) {
        this.start = start;
        ReachRequest.Builder request = ReachRequest.newBuilder();
        VolumeQuery.Builder query = request.getVolumeQueryBuilder();
        for (MountSource source : sources) {
            if (source.isPath()) {
                query.addPaths(source.name());
            } else {
                query.addNames(source.name());
            }
        }
        for (Node node : view.nodes().all()) {
            if (node.getDescription().getFeatureLevel() < FeatureLevel.VOLUME_DATA) {
                unsupportedNodeIds.add(node.getId());
            } else if (!sources.isEmpty() && node.getStatus().getState() == NodeStatus.State.READY) {
                requests.put(node.getId(), NodeRequest.start(broker, node.getId(), request.build()));
            }
        }
    }

    public boolean isDone(Instant now) {
        return requests.values().stream().allMatch(NodeRequest::isDone)
                || Duration.between(start, now).abs().compareTo(TIMEOUT) >= 0;
    }

    void await() throws InterruptedException {
        for (Instant now = start; !isDone(now); now = now.plus(POLL_INTERVAL)) {
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    /** Returns whether the node's directory is on shared storage. */
    public boolean isShared(MountSource source, String nodeId) {
        String id = pathId(source, nodeId);
        return id.equals(SharedPaths.NETWORK)
                || !id.isEmpty()
                        && requests.keySet().stream()
                                .anyMatch(other -> !other.equals(nodeId) && id.equals(pathId(source, other)));
    }

    private String pathId(MountSource source, String nodeId) {
        return response(nodeId)
                .map(report -> report.getPathIdsOrDefault(source.name(), ""))
                .orElse("");
    }

    public boolean hasResponded(String nodeId) {
        return response(nodeId).isPresent();
    }

    private Optional<VolumeReport> response(String nodeId) {
        return Optional.ofNullable(requests.get(nodeId))
                .flatMap(NodeRequest::response)
                .map(FromNode::getVolumeReport)
                .filter(found -> found.getProblem().isEmpty());
    }

    public HostPathState state(MountSource source, String nodeId) {
        Optional<VolumeReport> response = response(nodeId);
        VolumeReport report = response.orElse(VolumeReport.getDefaultInstance());
        if (source.isPath()) {
            return report.getPathsOrDefault(
                    source.name(),
                    response.isPresent() || unsupportedNodeIds.contains(nodeId)
                            ? HostPathState.PATH_UNKNOWN
                            : HostPathState.PATH_MISSING);
        }
        // An older node reports no driver. Only a plain volume has a directory.
        VolumeData data = report.getVolumesOrDefault(source.name(), VolumeData.getDefaultInstance());
        return data.getExists() && data.getDirectory().isEmpty()
                ? HostPathState.PATH_PRESENT
                : HostPathState.PATH_MISSING;
    }

    @Override
    public void close() {
        requests.values().forEach(NodeRequest::cancel);
    }
}
