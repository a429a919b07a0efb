package org.skep.images.internal;

import io.grpc.BindableService;
import io.grpc.Status;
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

/** The gRPC service from which nodes read this manager's images. */
@Component(service = BindableService.class)
public final class ImageStoreService extends ImageStoreGrpc.ImageStoreImplBase {

    private final ManagerImageStore store;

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
        if (request.getOffset() < 0 || request.getLength() < 0 || request.getLength() > RemoteImages.CHUNK_BYTES) {
            throw SkepException.user("INVALID_ARGUMENT", "invalid range of a blob", "");
        }
        responses.onNext(store.blobs().read(request.getDigest(), request.getOffset(), request.getLength()));
        responses.onCompleted();
    }
}
