package org.skep.control.server.volume;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.NodeCall;
import org.skep.control.server.NodeFanOut;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.reach.VolumeDeletion;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.SourceDirectory;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.rules.StockEngine;
import org.skep.store.View;

/**
 * Sends the requests for the data of volumes to nodes, and waits for the results. A failure is a {@link SkepException}
 * that names the node.
 *
 * @param whileWaiting runs at least every second during a request
 */
public record VolumeNodes(NodeRequestBroker broker, Work whileWaiting) {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Measuring, deleting or flushing a large volume takes minutes. A lost node fails its requests much sooner. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    /** Tasks and prompts wait for such a query, so a node that does not respond in time is skipped. */
    private static final Duration QUERY_ALL_TIMEOUT = Duration.ofSeconds(10);

    public interface Work {
        void run() throws InterruptedException;
    }

    public interface Poll<T> {
        /** @return empty after the timeout */
        Optional<T> poll(Duration timeout) throws InterruptedException;
    }

    public static boolean isReady(Node node) {
        return node.getStatus().getState() == NodeStatus.State.READY && !StockEngine.runsOn(node);
    }

    public VolumeData query(Node node, String name, boolean measure) throws InterruptedException {
        return query(node, name, VolumeQuery.newBuilder().setMeasure(measure));
    }

    public VolumeData query(Node node, String name, VolumeQuery.Builder query) throws InterruptedException {
        VolumeReport report = ask(node, ReachRequest.newBuilder().setVolumeQuery(query.addNames(name)))
                .getVolumeReport();
        check(node, report.getProblem());
        if (!report.containsVolumes(name)) {
            throw failure(node, "the request was interrupted");
        }
        return report.getVolumesOrThrow(name);
    }

    record PathReport(HostPathState state, SourceDirectory directory) {}

    PathReport queryPath(Node node, String path) throws InterruptedException {
        VolumeReport report = ask(
                        node,
                        ReachRequest.newBuilder()
                                .setVolumeQuery(VolumeQuery.newBuilder().addPaths(path)))
                .getVolumeReport();
        check(node, report.getProblem());
        return new PathReport(
                report.getPathsOrDefault(path, HostPathState.PATH_UNKNOWN),
                report.getDirectoriesOrDefault(path, SourceDirectory.getDefaultInstance()));
    }

    /** Returns the node's report on a volume whose data is about to be replaced or moved while its tasks are stopped. */
    public VolumeData requireOnlyTasks(Node node, String name) throws InterruptedException {
        VolumeData data = query(node, name, VolumeQuery.newBuilder().setListUsers(true));
        if (data.getOtherContainersCount() > 0) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    "node " + Names.of(node) + ": volume " + name + " is in use by container "
                            + String.join(", ", data.getOtherContainersList()),
                    "stop the container first");
        }
        return data;
    }

    /** Sends the query to all the nodes at once, and returns their reports by node ID. */
    public static Map<String, VolumeReport> queryAll(NodeRequestBroker broker, List<Node> nodes, VolumeQuery query) {
        if (query.getNamesCount() == 0) {
            return Map.of();
        }
        return new NodeFanOut<>(
                        broker,
                        ReachRequest.newBuilder().setVolumeQuery(query).build(),
                        (node, response) -> response.getVolumeReport(),
                        problem -> VolumeReport.newBuilder().setProblem(problem).build())
                .send(nodes, QUERY_ALL_TIMEOUT);
    }

    /**
     * Deletes the node's data of a volume of the local driver.
     *
     * @param external whether to delete an engine volume that Skep did not create
     */
    public void delete(Node node, String name, boolean external) throws InterruptedException {
        change(
                node,
                ReachRequest.newBuilder()
                        .setVolume(VolumeDeletion.newBuilder()
                                .setName(name)
                                .setDriver(VolumeLocations.LOCAL_DRIVER)
                                .setExternal(external)));
    }

    /** Sends a request that fails if a task uses the volume. */
    public void change(Node node, ReachRequest.Builder request) throws InterruptedException {
        VolumeAnswer response = ask(node, request).getVolume();
        check(
                node,
                response.getTaskIdsCount() > 0
                        ? "the volume is in use by task " + response.getTaskIds(0)
                        : response.getProblem());
    }

    public FromNode ask(Node node, ReachRequest.Builder request) throws InterruptedException {
        try (NodeCall call = NodeCall.start(broker, node, request.build())) {
            return await(node, call::await, () -> 0);
        }
    }

    /** @param progress the timeout starts again whenever this value changes */
    public <T> T await(Node node, Poll<T> result, LongSupplier progress) throws InterruptedException {
        long lastProgress = progress.getAsLong();
        long idleSince = System.nanoTime();
        while (System.nanoTime() - idleSince < IDLE_TIMEOUT.toNanos()) {
            whileWaiting.run();
            Optional<T> response = result.poll(POLL_INTERVAL);
            if (response.isPresent()) {
                return response.get();
            }
            if (progress.getAsLong() != lastProgress) {
                lastProgress = progress.getAsLong();
                idleSince = System.nanoTime();
            }
        }
        throw failure(node, "the request timed out");
    }

    public static void check(Node node, String problem) {
        if (!problem.isEmpty()) {
            throw failure(node, problem);
        }
    }

    public static SkepException failure(Node node, String problem) {
        return SkepException.state("VOLUME_FAILED", "node " + Names.of(node) + ": " + problem, "");
    }

    /** Returns the report of a node that has the current data; empty if no such node is ready. */
    public Optional<VolumeData> findReachableData(Volume volume, View view) throws InterruptedException {
        Optional<Node> node = VolumeLocations.current(volume).stream()
                .flatMap(location -> view.nodes().get(location.getNodeId()).stream())
                .filter(VolumeNodes::isReady)
                .findFirst();
        return node.isEmpty()
                ? Optional.empty()
                : Optional.of(query(node.get(), Names.of(volume), false))
                        .filter(data -> data.getExists() && !data.getMarker().hasOutdatedAt());
    }
}
