package org.skep.store.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.store.View;
import org.skep.store.volume.MountSource;
import org.skep.store.volume.MountSources;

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

    /** Returns a source that the task requires, and that the node lacks. */
    public Optional<MountSource> findMissing(View view, Task task, String nodeId) {
        MountSources sources = new MountSources(view);
        return sources.required(task).stream()
                .filter(source -> !sources.isLastUsedOn(task, source, nodeId))
                .filter(source -> switch (state(source, nodeId)) {
                    case PATH_PRESENT -> false;
                    case PATH_EMPTY -> sources.isProtected(task, source) && hidesData(sources, task, source, nodeId);
                    // An older node still rejects the task if the source is missing.
                    case PATH_UNKNOWN -> source.autoCreated();
                    default -> true;
                })
                .findFirst();
    }

    /** An empty directory that a user has created is a choice, but a directory that Skep has created is not. */
    private boolean hidesData(MountSources sources, Task task, MountSource source, String nodeId) {
        return sources.mayBeCreatedOn(source, nodeId)
                && switch (state(
                        source, sources.lastUse(task, source).orElseThrow().getNodeId())) {
                    case PATH_PRESENT -> true;
                    case PATH_EMPTY -> false;
                    // Replicas that have written nothing still fail over to the nodes of each other.
                    default -> !source.holdsData() || !sources.isUsedByReplicaOn(task, source, nodeId);
                };
    }

    public boolean hasContent(MountSource source, String nodeId) {
        return state(source, nodeId) == HostPathState.PATH_PRESENT;
    }

    private HostPathState state(MountSource source, String nodeId) {
        Optional<VolumeReport> response = Optional.ofNullable(requests.get(nodeId))
                .flatMap(NodeRequest::response)
                .map(FromNode::getVolumeReport)
                .filter(found -> found.getProblem().isEmpty());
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
