package org.skep.agent.support;

import com.google.protobuf.ByteString;
import java.util.concurrent.TimeUnit;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.session.WorkerSession;
import org.skep.rpc.ChunkReader.PendingChunk;
import org.skep.rpc.Download;

/** Reads plug-in jars and release archives from the manager of the current session. */
public record ArtifactFetcher(WorkerSession session) implements Download.Source {

    /** A missing file is requested again, because the manager may still be fetching a new file from another manager. */
    private static final int MAX_ATTEMPTS = 10;

    private static final long RETRY_DELAY_MILLIS = 500;

    @Override
    public PendingChunk request(FileRequest request) {
        PendingChunk firstAttempt = PendingChunk.of(session.read(request));
        return () -> await(request, firstAttempt);
    }

    private ByteString await(FileRequest request, PendingChunk firstAttempt) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return (attempt == 1 ? firstAttempt : PendingChunk.of(session.read(request))).await();
            } catch (SkepException e) {
                if (!e.code().equals(ErrorCodes.FILE_MISSING) || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_DELAY_MILLIS);
            }
        }
    }
}
