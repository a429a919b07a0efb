package org.skep.rpc;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.util.HexFormat;
import org.skep.api.SkepException;
import org.skep.api.util.Sha256;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.file.FileRequest;
import org.skep.rpc.ChunkReader.PendingChunk;

/** A chunked download of a file from a manager, verified against its size and digest. */
public record Download(FileReference file, Source source) {

    /** Provides the file's chunks. The source chooses their size. */
    @FunctionalInterface
    public interface Source {

        PendingChunk request(FileRequest request);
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
        for (ChunkReader chunks = new ChunkReader(this::request, 0, file.getSize()); chunks.hasNext(); ) {
            // ByteString.writeTo would first copy the chunk.
            chunks.next().newInput().transferTo(out);
        }
        if (!HexFormat.of().formatHex(out.getMessageDigest().digest()).equals(file.getDigest())) {
            throw damaged();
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
        return FileReference.newBuilder()
                .setDigest(HexFormat.of().formatHex(Sha256.of(content)))
                .setSize(content.length)
                .build();
    }
}
