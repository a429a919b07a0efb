package org.skep.images.internal;

import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.protocol.image.ImageCopiesGrpc;
import org.skep.protocol.image.TakeBlobsRequest;
import org.skep.protocol.image.TakeBlobsResponse;
import org.skep.rpc.RpcCaller;

/** The gRPC service through which another manager replicates the blobs of an image to this manager. */
@Component(service = BindableService.class)
public final class ImageCopiesService extends ImageCopiesGrpc.ImageCopiesImplBase {

    private final ManagerImageStore store;

    @Activate
    public ImageCopiesService(@Reference ManagerImages images) {
        store = images.store();
    }

    @Override
    public void take(TakeBlobsRequest request, StreamObserver<TakeBlobsResponse> responses) {
        try {
            store.take(request, RpcCaller.current().identity().orElseThrow().nodeId());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            responses.onError(Status.CANCELLED.asRuntimeException());
            return;
        }
        responses.onNext(TakeBlobsResponse.getDefaultInstance());
        responses.onCompleted();
    }
}
