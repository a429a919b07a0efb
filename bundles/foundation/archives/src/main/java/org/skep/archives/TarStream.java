package org.skep.archives;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.util.concurrent.atomic.AtomicReference;
import org.skep.api.util.Threads;

/**
 * A tar archive that a background thread writes while the caller reads it. If writing fails, the read throws instead of
 * reporting the end of the stream, because engines accept a truncated archive as complete.
 */
public final class TarStream extends FilterInputStream {

    private static final int BUFFER_BYTES = 64 * 1024;

    /** Writes the archive. */
    public interface Packer {
        void write(OutputStream out) throws IOException;
    }

    private final AtomicReference<IOException> failure = new AtomicReference<>();

    private TarStream(PipedInputStream archive) {
        super(archive);
    }

    public static InputStream of(Packer packer) throws IOException {
        PipedInputStream archive = new PipedInputStream(BUFFER_BYTES);
        PipedOutputStream out = new PipedOutputStream(archive);
        TarStream stream = new TarStream(archive);
        Threads.start("archive", () -> stream.pack(packer, out));
        return stream;
    }

    private void pack(Packer packer, OutputStream out) {
        try (out) {
            try {
                packer.write(out);
            } catch (IOException e) {
                failure.set(e);
            } catch (RuntimeException | Error e) {
                failure.set(new IOException("cannot write the archive: " + e, e));
            }
        } catch (IOException e) {
            failure.compareAndSet(null, e);
        }
    }

    @Override
    public int read() throws IOException {
        byte[] next = new byte[1];
        return read(next, 0, 1) < 0 ? -1 : next[0] & 0xff;
    }

    @Override
    public int read(byte[] data, int offset, int length) throws IOException {
        int count = super.read(data, offset, length);
        if (count < 0 && failure.get() != null) {
            throw failure.get();
        }
        return count;
    }
}
