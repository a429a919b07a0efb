package org.skep.rpc;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.skep.protocol.file.FilePiece;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.file.FilesGrpc;

/** Reads parts of files from a manager over gRPC. */
public record FileClient(Channel channel) {

    private static final long TIMEOUT_SECONDS = 10;

    public CompletionStage<FilePiece> read(FileRequest request) {
        CompletableFuture<FilePiece> piece = new CompletableFuture<>();
        FilesGrpc.newStub(channel)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .read(request, new StreamObserver<>() {
                    @Override
                    public void onNext(FilePiece response) {
                        piece.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        Status status = Status.fromThrowable(failure);
                        piece.completeExceptionally(
                                RemoteErrors.of(status.asRuntimeException(Status.trailersFromThrowable(failure))));
                    }

                    @Override
                    public void onCompleted() {
                        // onNext has already completed the future.
                    }
                });
        return piece;
    }
}
