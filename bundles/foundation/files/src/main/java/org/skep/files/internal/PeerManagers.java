package org.skep.files.internal;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.skep.daemon.Endpoint;
import org.skep.protocol.Node;
import org.skep.protocol.file.FileCopiesGrpc;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.file.FileRequest;
import org.skep.rpc.ChunkReader.PendingChunk;
import org.skep.rpc.Connections;
import org.skep.rpc.Download;
import org.skep.rpc.FileClient;
import org.skep.rpc.RemoteErrors;
import org.skep.store.View;

/** Transfers files to and from the other managers in the cluster state. */
record PeerManagers(String selfNodeId, Connections connections) {

    private static final long BASE_TRANSFER_TIMEOUT_SECONDS = 60;

    /** The slowest transfer rate that the timeout allows for. */
    private static final long MIN_BYTES_PER_SECOND = 1 << 20;

    List<Node> list(View view) {
        return view.nodes().all().stream()
                .filter(node -> !node.getId().equals(selfNodeId)
                        && !node.getManagerStatus().getAddr().isEmpty())
                .toList();
    }

    /** Returns a source that downloads files from a manager. */
    Download.Source source(Node manager) {
        FileClient files = new FileClient(channel(manager));
        return request -> PendingChunk.of(files.read(request));
    }

    /** Fails with {@code FILE_MISSING} if a manager lacks a file. Reads at the end of the file, so no data is sent. */
    void requireFile(Node manager, FileReference file) throws InterruptedException {
        FileRequest request = FileRequest.newBuilder()
                .setDigest(file.getDigest())
                .setOffset(file.getSize())
                .build();
        PendingChunk.of(new FileClient(channel(manager)).read(request)).await();
    }

    /** Requests that another manager download a file from this manager. */
    void replicateTo(Node manager, FileReference file) {
        try {
            FileCopiesGrpc.newBlockingStub(channel(manager))
                    .withDeadlineAfter(
                            BASE_TRANSFER_TIMEOUT_SECONDS + file.getSize() / MIN_BYTES_PER_SECOND, TimeUnit.SECONDS)
                    .take(file);
        } catch (StatusRuntimeException e) {
            throw RemoteErrors.of(e);
        }
    }

    private Channel channel(Node manager) {
        return connections.to(Endpoint.parse(manager.getManagerStatus().getAddr(), Endpoint.MANAGER_PORT));
    }
}
