package org.skep.rpc;

import com.google.protobuf.ByteString;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.skep.api.SkepException;
import org.skep.protocol.file.FilePiece;

/**
 * Reads a range of a remote file in chunks. The next chunks are requested ahead, so that the sender transfers them while
 * the receiver hashes and writes the current chunk.
 */
public final class ChunkReader {

    /**
     * The size of the chunks that managers send. A chunk fits in a pooled network buffer, and in the survivor space of a
     * small heap. Chunks of 1 MiB would make the receiver run a full garbage collection every 15 MB.
     */
    public static final int CHUNK_BYTES = 240 << 10;

    /** Limits the data that a manager holds for one download. A larger chunk is requested on its own. */
    private static final int READ_AHEAD_BYTES = 768 << 10;

    private static final int MAX_PENDING_CHUNKS = 4;

    /** A chunk that has been requested. */
    @FunctionalInterface
    public interface PendingChunk {

        /** @throws SkepException if the chunk cannot be fetched */
        ByteString await() throws InterruptedException;

        static PendingChunk of(CompletionStage<FilePiece> response) {
            return () -> UnaryResponse.await(response.toCompletableFuture()).getData();
        }
    }

    private final LongFunction<PendingChunk> source;
    private final long end;
    private final NavigableMap<Long, PendingChunk> pending = new TreeMap<>();
    private long position;

    /** @param source requests the chunk at an offset, and chooses the chunk's size */
    public ChunkReader(LongFunction<PendingChunk> source, long position, long end) {
        this.source = source;
        this.position = position;
        this.end = end;
    }

    public boolean hasNext() {
        return position < end;
    }

    /** @throws SkepException {@code FILE_DAMAGED} if the remote file has another size */
    public ByteString next() throws InterruptedException {
        ByteString chunk = pending.computeIfAbsent(position, source::apply).await();
        position += chunk.size();
        if (chunk.isEmpty() || position > end) {
            throw SkepException.external("FILE_DAMAGED", "a manager's copy of the file has the wrong size", "", null);
        }
        pending.headMap(position).clear();
        // Assume that the next chunks have the same size. If they do not, the chunks at the wrong offsets stay unused.
        long limit = Math.min(end, position + READ_AHEAD_BYTES);
        for (long offset = position; offset < limit && pending.size() < MAX_PENDING_CHUNKS; offset += chunk.size()) {
            pending.computeIfAbsent(offset, source::apply);
        }
        return chunk;
    }
}
