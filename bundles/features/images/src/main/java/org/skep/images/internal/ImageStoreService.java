package org.skep.images.internal;

import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.protocol.image.BlobChunk;
import org.skep.protocol.image.BlobRequest;
import org.skep.protocol.image.ImageStoreGrpc;
import org.skep.protocol.image.ManifestRequest;
import org.skep.protocol.image.ManifestSummary;
import org.skep.rpc.ChunkReader;

/** The gRPC service from which nodes read this manager's images. */
@Component(service = BindableService.class)
public final class ImageStoreService extends ImageStoreGrpc.ImageStoreImplBase {

    /** Bounds the memory for downloads at 15 MiB, regardless of the number of nodes. */
    private static final int MAX_UNSENT_CHUNKS = 64;

    private final ManagerImageStore store;
    private final ChunkLimiter limiter = new ChunkLimiter(MAX_UNSENT_CHUNKS);

    @Activate
    public ImageStoreService(@Reference ManagerImages images) {
        store = images.store();
    }

    @Override
    public void findManifest(ManifestRequest request, StreamObserver<ManifestSummary> responses) {
        try {
            responses.onNext(store.findManifest(request.getRepository(), request.getReference())
                    .orElseThrow(() -> SkepException.user(RegistryErrors.MANIFEST_UNKNOWN, "manifest unknown", "")));
            responses.onCompleted();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            responses.onError(Status.CANCELLED.asRuntimeException());
        }
    }

    @Override
    public void readBlob(BlobRequest request, StreamObserver<BlobChunk> responses) {
        if (request.getOffset() < 0 || request.getLength() < 0 || request.getLength() > ChunkReader.CHUNK_BYTES) {
            throw SkepException.user("INVALID_ARGUMENT", "invalid range of a blob", "");
        }
        if (request.getLength() == 0) {
            sendChunk(request, responses);
            return;
        }
        ServerCallStreamObserver<BlobChunk> call = (ServerCallStreamObserver<BlobChunk>) responses;
        Runnable send = () -> sendChunk(request, call);
        call.setOnCloseHandler(() -> limiter.finish(send));
        call.setOnCancelHandler(() -> limiter.finish(send));
        limiter.submit(send);
    }

    /** May run in the callback of another call, so a failure is sent instead of thrown. */
    private void sendChunk(BlobRequest request, StreamObserver<BlobChunk> responses) {
        BlobChunk chunk;
        try {
            chunk = store.blobs().read(request);
        } catch (SkepException e) {
            responses.onError(e);
            return;
        }
        responses.onNext(chunk);
        responses.onCompleted();
    }
}
