package org.skep.images.internal;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.skep.protocol.image.BlobChunk;
import org.skep.protocol.image.BlobDescriptor;
import org.skep.protocol.image.BlobRequest;
import org.skep.protocol.image.ImageCopiesGrpc;
import org.skep.protocol.image.ImageStoreGrpc;
import org.skep.protocol.image.ManifestRequest;
import org.skep.protocol.image.ManifestSummary;
import org.skep.protocol.image.TakeBlobsRequest;
import org.skep.protocol.image.TakeBlobsResponse;
import org.skep.rpc.Connections;
import org.skep.rpc.RemoteErrors;

/** Calls the image store of a manager over gRPC. */
record GrpcManagerPeer(String nodeId, Channel channel) implements ManagerPeer {

    /** Longer than the time for which the manager waits for a leader. */
    private static final long LOOKUP_TIMEOUT_SECONDS = 15;

    private static final long CHUNK_TIMEOUT_SECONDS = 10;
    private static final long BASE_TRANSFER_TIMEOUT_SECONDS = 60;

    /** The slowest transfer rate that the timeout allows for. */
    private static final long MIN_BYTES_PER_SECOND = 1 << 20;

    @Override
    public Future<ManifestSummary> findManifest(ManifestRequest request) {
        Response<ManifestSummary> response = new Response<>();
        ImageStoreGrpc.newStub(channel)
                .withDeadlineAfter(LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .findManifest(request, response);
        return response.future;
    }

    @Override
    public Future<BlobChunk> readBlob(BlobRequest request) {
        Response<BlobChunk> response = new Response<>();
        ImageStoreGrpc.newStub(channel)
                .withOption(Connections.BULK, true)
                .withDeadlineAfter(CHUNK_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .readBlob(request, response);
        return response.future;
    }

    @Override
    public Future<TakeBlobsResponse> take(TakeBlobsRequest request) {
        long bytes = request.getBlobsList().stream()
                .mapToLong(BlobDescriptor::getSize)
                .sum();
        Response<TakeBlobsResponse> response = new Response<>();
        ImageCopiesGrpc.newStub(channel)
                .withDeadlineAfter(BASE_TRANSFER_TIMEOUT_SECONDS + bytes / MIN_BYTES_PER_SECOND, TimeUnit.SECONDS)
                .take(request, response);
        return response.future;
    }

    private static final class Response<T> implements StreamObserver<T> {

        private final CompletableFuture<T> future = new CompletableFuture<>();

        @Override
        public void onNext(T message) {
            future.complete(message);
        }

        @Override
        public void onError(Throwable failure) {
            future.completeExceptionally(RemoteErrors.of(
                    Status.fromThrowable(failure).asRuntimeException(Status.trailersFromThrowable(failure))));
        }

        @Override
        public void onCompleted() {
            // onNext has already completed the future.
        }
    }
}
