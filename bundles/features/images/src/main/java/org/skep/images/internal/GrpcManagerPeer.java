package org.skep.images.internal;

import io.grpc.Channel;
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
import org.skep.rpc.UnaryResponse;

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
        return UnaryResponse.of(response -> ImageStoreGrpc.newStub(channel)
                .withDeadlineAfter(LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .findManifest(request, response));
    }

    @Override
    public Future<BlobChunk> readBlob(BlobRequest request) {
        return UnaryResponse.of(response -> ImageStoreGrpc.newStub(channel)
                .withOption(Connections.BULK, true)
                .withDeadlineAfter(CHUNK_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .readBlob(request, response));
    }

    @Override
    public Future<TakeBlobsResponse> take(TakeBlobsRequest request) {
        long bytes = request.getBlobsList().stream()
                .mapToLong(BlobDescriptor::getSize)
                .sum();
        return UnaryResponse.of(response -> ImageCopiesGrpc.newStub(channel)
                .withDeadlineAfter(BASE_TRANSFER_TIMEOUT_SECONDS + bytes / MIN_BYTES_PER_SECOND, TimeUnit.SECONDS)
                .take(request, response));
    }
}
