package org.skep.rpc;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.util.Sha256;
import org.skep.protocol.file.FilePiece;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.file.FileRequest;

/** A chunked download of a file from a manager, verified against its size and digest. */
public record Download(FileReference file, Source source) {

    private static final String PARTIAL_SUFFIX = ".part";

    /** Limits the data that a manager holds for one download. A larger chunk is requested on its own. */
    private static final int READ_AHEAD_BYTES = 768 << 10;

    private static final int MAX_PENDING_CHUNKS = 4;

    /** Provides the file's chunks. The source chooses their size. */
    @FunctionalInterface
    public interface Source {

        PendingChunk request(FileRequest request);
    }

    /** A chunk that has been requested. */
    @FunctionalInterface
    public interface PendingChunk {

        /** @throws SkepException if the chunk cannot be fetched */
        ByteString await() throws InterruptedException;

        static PendingChunk of(CompletionStage<FilePiece> response) {
            return () -> {
                try {
                    return response.toCompletableFuture().get().getData();
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof SkepException cause ? cause : new IllegalStateException(e.getCause());
                }
            };
        }
    }

    /**
     * Downloads to a temporary file next to {@code target}, and replaces {@code target} when the download is complete.
     */
    public void into(Path target) throws IOException, InterruptedException {
        Path part = target.resolveSibling(target.getFileName() + PARTIAL_SUFFIX);
        try (FileChannel channel = FileChannel.open(
                part, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            writeTo(Channels.newOutputStream(channel));
            channel.force(true);
            Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(part);
        }
        DurableFile.syncDirectory(target.getParent());
    }

    /** Downloads the file into memory. */
    public byte[] content() throws InterruptedException {
        ByteArrayOutputStream content = new ByteArrayOutputStream(Math.toIntExact(file.getSize()));
        try {
            writeTo(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return content.toByteArray();
    }

    /** Downloads to a stream. Discard the output if this fails. */
    public void writeTo(OutputStream target) throws IOException, InterruptedException {
        DigestOutputStream out = new DigestOutputStream(target, Sha256.newDigest());
        NavigableMap<Long, PendingChunk> pending = new TreeMap<>();
        for (long received = 0; received < file.getSize(); ) {
            ByteString chunk = pending.computeIfAbsent(received, this::request).await();
            received += chunk.size();
            if (chunk.isEmpty() || received > file.getSize()) {
                throw damaged();
            }
            pending.headMap(received).clear();
            readAhead(pending, received, chunk.size());
            chunk.writeTo(out);
        }
        if (!HexFormat.of().formatHex(out.getMessageDigest().digest()).equals(file.getDigest())) {
            throw damaged();
        }
    }

    /**
     * Requests the next chunks, so that the manager sends them while this node hashes and writes the last chunk.
     * Assumes that they have the size of the last chunk. If they do not, the chunks at the wrong offsets stay unused.
     */
    private void readAhead(Map<Long, PendingChunk> pending, long from, int chunkBytes) {
        long end = Math.min(file.getSize(), from + READ_AHEAD_BYTES);
        for (long offset = from; offset < end && pending.size() < MAX_PENDING_CHUNKS; offset += chunkBytes) {
            pending.computeIfAbsent(offset, this::request);
        }
    }

    private PendingChunk request(long offset) {
        return source.request(FileRequest.newBuilder()
                .setDigest(file.getDigest())
                .setOffset(offset)
                .build());
    }

    private SkepException damaged() {
        return SkepException.external(
                "FILE_DAMAGED",
                "the file " + file.getDigest() + " does not match its size or digest",
                "a manager may have a damaged copy",
                null);
    }

    /** Returns the digest and size of this content. */
    public static FileReference reference(byte[] content) {
        try {
            return copy(new ByteArrayInputStream(content), OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @return the digest and size of the copied content */
    public static FileReference copy(InputStream content, OutputStream target) throws IOException {
        DigestOutputStream out = new DigestOutputStream(target, Sha256.newDigest());
        long size = content.transferTo(out);
        return FileReference.newBuilder()
                .setDigest(HexFormat.of().formatHex(out.getMessageDigest().digest()))
                .setSize(size)
                .build();
    }
}
