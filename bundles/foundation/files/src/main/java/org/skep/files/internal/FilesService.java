package org.skep.files.internal;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.protocol.file.FilePiece;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.file.FilesGrpc;

/** The gRPC service from which nodes download this manager's files. */
@Component(service = BindableService.class)
public final class FilesService extends FilesGrpc.FilesImplBase {

    private final ManagerArtifactStore files;

    @Activate
    public FilesService(@Reference ManagerArtifactStore files) {
        this.files = files;
    }

    @Override
    public void read(FileRequest request, StreamObserver<FilePiece> responses) {
        responses.onNext(FilePiece.newBuilder().setData(files.read(request)).build());
        responses.onCompleted();
    }
}
