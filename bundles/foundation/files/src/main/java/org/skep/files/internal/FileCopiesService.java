package org.skep.files.internal;

import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.protocol.file.FileCopiesGrpc;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.file.FileTaken;
import org.skep.rpc.RpcCaller;

/** The gRPC service through which another manager replicates a file to this manager. */
@Component(service = BindableService.class)
public final class FileCopiesService extends FileCopiesGrpc.FileCopiesImplBase {

    private final ManagerArtifactStore files;

    @Activate
    public FileCopiesService(@Reference ManagerArtifactStore files) {
        this.files = files;
    }

    @Override
    public void take(FileReference file, StreamObserver<FileTaken> responses) {
        try {
            // Download the file from the calling manager before responding.
            files.fetchFrom(file, RpcCaller.current().identity().orElseThrow().nodeId());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            responses.onError(Status.CANCELLED.asRuntimeException());
            return;
        }
        responses.onNext(FileTaken.getDefaultInstance());
        responses.onCompleted();
    }
}
