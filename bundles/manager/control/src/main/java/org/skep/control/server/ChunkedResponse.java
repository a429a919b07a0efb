package org.skep.control.server;

import com.google.protobuf.MessageLite;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Streams a list in chunks with gRPC flow control, so that little of a long list is in transit at any time. */
final class ChunkedResponse {

    private static final int CHUNK_BYTES = 256 << 10;

    private ChunkedResponse() {}

    /** @param toChunk wraps the objects of one chunk in a message */
    static <T extends MessageLite, P> void send(
            StreamObserver<P> responses, Supplier<List<T>> query, Function<List<T>, P> toChunk) {
        List<T> all;
        try {
            all = query.get();
        } catch (RuntimeException e) {
            GrpcResponses.sendError(responses, e);
            return;
        }
        ServerCallStreamObserver<P> observer = (ServerCallStreamObserver<P>) responses;
        // Without a cancel handler, gRPC throws an exception when a chunk is sent to a client that has cancelled.
        observer.setOnCancelHandler(() -> {});
        Iterator<T> remaining = all.iterator();
        Runnable sendWhileReady = () -> {
            while (observer.isReady() && remaining.hasNext()) {
                observer.onNext(toChunk.apply(nextChunk(remaining)));
                if (!remaining.hasNext()) {
                    observer.onCompleted();
                }
            }
        };
        if (all.isEmpty()) {
            observer.onCompleted();
        } else {
            observer.setOnReadyHandler(sendWhileReady);
            sendWhileReady.run();
        }
    }

    private static <T extends MessageLite> List<T> nextChunk(Iterator<T> remaining) {
        List<T> chunk = new ArrayList<>();
        for (int size = 0; size < CHUNK_BYTES && remaining.hasNext(); ) {
            T object = remaining.next();
            chunk.add(object);
            size += object.getSerializedSize();
        }
        return chunk;
    }
}
