package org.skep.rpc;

import io.grpc.Channel;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.skep.protocol.file.FilePiece;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.file.FilesGrpc;

/** Reads parts of files from a manager over gRPC. */
public record FileClient(Channel channel) {

    private static final long TIMEOUT_SECONDS = 10;

    public CompletionStage<FilePiece> read(FileRequest request) {
        return UnaryResponse.of(response -> FilesGrpc.newStub(channel)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .read(request, response));
    }
}
