package org.skep.control.server.volume;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.NodeFanOut;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.reach.VolumeDeletion;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeMarker;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.protocol.volume.VolumeTransfer;
import org.skep.protocol.volume.VolumeTransferOutput;

/**
 * Sends the requests for the data of volumes to nodes, and waits for the results. A failure is a {@link SkepException}
 * that names the node.
 *
 * @param whileWaiting runs at least every second during a request
 */
public record VolumeNodes(NodeRequestBroker broker, Waiting whileWaiting) {
    /** The code of a request that failed because a connection to the node was missing or lost. */
    static final String UNREACHABLE = "NODE_UNREACHABLE";

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Measuring, deleting or flushing a large volume takes minutes. A lost node fails its requests much sooner. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    /** Tasks and prompts wait for such a query, so a node that does not respond in time is skipped. */
    private static final Duration QUERY_ALL_TIMEOUT = Duration.ofSeconds(10);

    public interface Waiting {
        void run() throws InterruptedException;
    }

    static boolean supportsRequests(Node node) {
        return node.getDescription().getFeatureLevel() >= FeatureLevel.VOLUME_DATA;
    }

    static boolean isReady(Node node) {
        return node.getStatus().getState() == NodeStatus.State.READY && supportsRequests(node);
    }

    VolumeData query(Node node, String name, boolean measure) throws InterruptedException {
        return query(node, name, VolumeQuery.newBuilder().setMeasure(measure));
    }

    VolumeData query(Node node, String name, VolumeQuery.Builder query) throws InterruptedException {
        VolumeReport report = ask(node, ReachRequest.newBuilder().setVolumeQuery(query.addNames(name)))
                .getVolumeReport();
        check(node, report.getProblem());
        if (!report.containsVolumes(name)) {
            throw failure(node, "the request was interrupted");
        }
        return report.getVolumesOrThrow(name);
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
    static Map<String, VolumeReport> queryAll(NodeRequestBroker broker, List<Node> nodes, VolumeQuery query) {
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

    /** Deletes the temporary files of a restore that has ended. */
    void cleanUpRestore(Node node, String name) throws InterruptedException {
        VolumeBackupStep.Builder step = VolumeBackupStep.newBuilder()
                .setAction(VolumeBackupStep.Action.CLEAN_UP)
                .setVolume(name);
        check(
                node,
                ask(node, ReachRequest.newBuilder().setVolumeBackup(step))
                        .getVolumeBackup()
                        .getProblem()
                        .getMessage());
    }

    void install(Node node, String name, VolumeMarker marker) throws InterruptedException {
        VolumeTransfer request = VolumeTransfer.newBuilder()
                .setName(name)
                .setStep(VolumeTransfer.Step.INSTALL)
                .setMarker(marker)
                .build();
        VolumeTransferOutput result =
                ask(node, ReachRequest.newBuilder().setVolumeTransfer(request)).getVolumeTransfer();
        if (!result.getDone()) {
            throw failure(node, result.getProblem());
        }
    }

    /** Deletes the node's data, except for an engine volume that Skep did not create. */
    void delete(Node node, String name) throws InterruptedException {
        VolumeDeletion request = VolumeDeletion.newBuilder()
                .setName(name)
                .setDriver(VolumeLocations.LOCAL_DRIVER)
                .build();
        check(
                node,
                ask(node, ReachRequest.newBuilder().setVolume(request))
                        .getVolume()
                        .getProblem());
    }

    private FromNode ask(Node node, ReachRequest.Builder request) throws InterruptedException {
        CompletableFuture<FromNode> response = new CompletableFuture<>();
        MessageSink<ToNode> toNode = broker.ask(node.getId(), request.build(), new Responses(node, response) {
            @Override
            public CompletionStage<Void> take(FromNode message) {
                response.complete(message);
                return CompletableFuture.completedStage(null);
            }
        });
        try {
            return await(node, response, () -> 0);
        } finally {
            toNode.end();
        }
    }

    /**
     * Copies a volume to the destination's staging directory once.
     *
     * @param settings the request for both nodes, without its step
     * @param transferred counts the bytes that the source sends
     */
    void copy(Node source, Node destination, VolumeTransfer settings, AtomicLong transferred)
            throws InterruptedException {
        CompletableFuture<Void> failed = new CompletableFuture<>();
        Relay sender = new Relay(source, transferred, failed);
        Relay receiver = new Relay(destination, new AtomicLong(), failed);
        MessageSink<ToNode> toSource = sender.start(settings.toBuilder().setStep(VolumeTransfer.Step.SEND));
        try {
            receiver.peer.complete(toSource);
            await(source, CompletableFuture.anyOf(sender.startedAt, failed), () -> 0);
            MessageSink<ToNode> toDestination = receiver.start(
                    settings.toBuilder().setStep(VolumeTransfer.Step.RECEIVE).setStartedAt(sender.startedAt.join()));
            try {
                sender.peer.complete(toDestination);
                // The receiver's result is decisive: rsync reports the sender's errors there too.
                await(destination, CompletableFuture.anyOf(receiver.done, failed), transferred::get);
            } finally {
                toDestination.end();
            }
        } finally {
            toSource.end();
        }
    }

    /** @param progress the timeout starts again whenever this value changes */
    private <T> T await(Node node, CompletableFuture<T> result, LongSupplier progress) throws InterruptedException {
        long lastProgress = progress.getAsLong();
        long idleSince = System.nanoTime();
        while (System.nanoTime() - idleSince < IDLE_TIMEOUT.toNanos()) {
            whileWaiting.run();
            try {
                return result.get(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof SkepException known
                        ? known
                        : SkepException.state(
                                UNREACHABLE,
                                "node " + Names.of(node) + ": the request failed: "
                                        + e.getCause().getMessage(),
                                "");
            } catch (TimeoutException e) {
                if (progress.getAsLong() != lastProgress) {
                    lastProgress = progress.getAsLong();
                    idleSince = System.nanoTime();
                }
            }
        }
        throw failure(node, "the request timed out");
    }

    private static void check(Node node, String problem) {
        if (!problem.isEmpty()) {
            throw failure(node, problem);
        }
    }

    private static SkepException failure(Node node, String problem) {
        return SkepException.state("VOLUME_FAILED", "node " + Names.of(node) + ": " + problem, "");
    }

    /** Fails a result if the node's responses end before the result is complete. */
    private abstract static class Responses implements MessageSink<FromNode> {
        private final Node node;
        private final CompletableFuture<?> result;

        Responses(Node node, CompletableFuture<?> result) {
            this.node = node;
            this.result = result;
        }

        @Override
        public void end() {
            fail(failure(node, "the request was interrupted"));
        }

        @Override
        public void fail(RuntimeException cause) {
            result.completeExceptionally(cause);
        }
    }

    /** Passes the output of one node's rsync to the other node, with the flow control of both streams. */
    private final class Relay implements MessageSink<FromNode> {
        private final Node node;
        private final AtomicLong bytes;
        private final CompletableFuture<Void> failed;
        private final CompletableFuture<MessageSink<ToNode>> peer = new CompletableFuture<>();
        private final CompletableFuture<Timestamp> startedAt = new CompletableFuture<>();
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        Relay(Node node, AtomicLong bytes, CompletableFuture<Void> failed) {
            this.node = node;
            this.bytes = bytes;
            this.failed = failed;
        }

        MessageSink<ToNode> start(VolumeTransfer.Builder request) {
            return broker.ask(
                    node.getId(),
                    ReachRequest.newBuilder().setVolumeTransfer(request).build(),
                    this);
        }

        @Override
        public CompletionStage<Void> take(FromNode message) {
            VolumeTransferOutput output = message.getVolumeTransfer();
            switch (output.getWhatCase()) {
                case STARTED_AT -> startedAt.complete(output.getStartedAt());
                case DATA -> {
                    bytes.addAndGet(output.getData().size());
                    return forward(output.getData());
                }
                case DONE -> {
                    done.complete(null);
                    return forward(ByteString.EMPTY);
                }
                case PROBLEM -> fail(failure(node, output.getProblem()));
                case WHAT_NOT_SET -> {
                    // Ignore message types from a newer version.
                }
            }
            return CompletableFuture.completedStage(null);
        }

        /** If the other node has ended its request, its own responses say why. */
        private CompletionStage<Void> forward(ByteString data) {
            return peer.thenCompose(other ->
                            other.take(ToNode.newBuilder().setVolumeData(data).build()))
                    .exceptionally(failure -> null);
        }

        @Override
        public void end() {
            fail(failure(node, "the copy was interrupted"));
        }

        @Override
        public void fail(RuntimeException cause) {
            if (!done.isDone()) {
                failed.completeExceptionally(cause);
            }
        }
    }
}
