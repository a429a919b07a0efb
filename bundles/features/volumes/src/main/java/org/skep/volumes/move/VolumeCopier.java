package org.skep.volumes.move;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.skep.control.server.NodeCall;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.volume.VolumeMarker;
import org.skep.protocol.volume.VolumeTransfer;
import org.skep.protocol.volume.VolumeTransferOutput;

/** Copies the data of a volume between two nodes, through the leader. */
record VolumeCopier(VolumeNodes nodes) {

    void install(Node node, String name, VolumeMarker marker) throws InterruptedException {
        VolumeTransfer request = VolumeTransfer.newBuilder()
                .setName(name)
                .setStep(VolumeTransfer.Step.INSTALL)
                .setMarker(marker)
                .build();
        VolumeTransferOutput result = nodes.ask(node, ReachRequest.newBuilder().setVolumeTransfer(request))
                .getVolumeTransfer();
        if (!result.getDone()) {
            throw VolumeNodes.failure(node, result.getProblem());
        }
    }

    /**
     * Copies a volume to the destination's staging directory once.
     *
     * @param settings the request for both nodes, without its step
     * @param transferred counts the bytes that the source sends
     * @return when the source started, for the settings of the next copy
     */
    Timestamp copy(Node source, Node destination, VolumeTransfer settings, AtomicLong transferred)
            throws InterruptedException {
        CompletableFuture<Void> failed = new CompletableFuture<>();
        Relay sender = new Relay(source, transferred, failed);
        Relay receiver = new Relay(destination, new AtomicLong(), failed);
        MessageSink<ToNode> toSource = sender.start(settings.toBuilder().setStep(VolumeTransfer.Step.SEND));
        try {
            receiver.peer.complete(toSource);
            await(source, sender.started, failed, () -> 0);
            MessageSink<ToNode> toDestination = receiver.start(settings.toBuilder()
                    .setStep(VolumeTransfer.Step.RECEIVE)
                    .setStartedAt(sender.started.join().getStartedAt())
                    .addAllStalePaths(sender.started.join().getStalePathsList()));
            try {
                sender.peer.complete(toDestination);
                // The receiver's result is decisive: rsync reports the sender's errors there too.
                await(destination, receiver.done, failed, transferred::get);
                return sender.started.join().getStartedAt();
            } finally {
                toDestination.end();
            }
        } finally {
            toSource.end();
        }
    }

    private void await(Node node, CompletableFuture<?> result, CompletableFuture<Void> failed, LongSupplier progress)
            throws InterruptedException {
        CompletableFuture<Node> ended = CompletableFuture.anyOf(result, failed).thenApply(_ -> node);
        nodes.await(node, timeout -> NodeCall.await(Names.of(node), ended, timeout), progress);
    }

    /** Passes the output of one node's rsync to the other node, with the flow control of both streams. */
    private final class Relay implements MessageSink<FromNode> {
        private final Node node;
        private final AtomicLong bytes;
        private final CompletableFuture<Void> failed;
        private final CompletableFuture<MessageSink<ToNode>> peer = new CompletableFuture<>();
        private final CompletableFuture<VolumeTransferOutput> started = new CompletableFuture<>();
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        Relay(Node node, AtomicLong bytes, CompletableFuture<Void> failed) {
            this.node = node;
            this.bytes = bytes;
            this.failed = failed;
        }

        MessageSink<ToNode> start(VolumeTransfer.Builder request) {
            return nodes.broker()
                    .ask(
                            node.getId(),
                            ReachRequest.newBuilder().setVolumeTransfer(request).build(),
                            this);
        }

        @Override
        public CompletionStage<Void> take(FromNode message) {
            if (message.hasProblem()) {
                fail(VolumeNodes.failure(node, message.getProblem().getMessage()));
            }
            VolumeTransferOutput output = message.getVolumeTransfer();
            switch (output.getWhatCase()) {
                case STARTED_AT -> started.complete(output);
                case DATA -> {
                    bytes.addAndGet(output.getData().size());
                    return forward(output.getData());
                }
                case DONE -> {
                    done.complete(null);
                    return forward(ByteString.EMPTY);
                }
                case PROBLEM -> fail(VolumeNodes.failure(node, output.getProblem()));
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
            fail(VolumeNodes.failure(node, "the copy was interrupted"));
        }

        @Override
        public void fail(RuntimeException cause) {
            if (!done.isDone()) {
                failed.completeExceptionally(cause);
            }
        }
    }
}
