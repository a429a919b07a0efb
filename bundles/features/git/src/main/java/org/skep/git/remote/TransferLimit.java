package org.skep.git.remote;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;

/** Limits the bytes and the time of all responses of one connection to a server. Used by one thread. */
final class TransferLimit {

    /** How long a server may send nothing. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final long maxBytes;
    private final long start = System.nanoTime();
    private long bytes;

    TransferLimit(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    boolean isSizeExceeded() {
        return bytes > maxBytes;
    }

    InputStream apply(InputStream in) {
        return new FilterInputStream(in) {
            @Override
            public int read() throws IOException {
                count(1);
                return super.read();
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                int count = super.read(buffer, offset, length);
                count(Math.max(0, count));
                return count;
            }
        };
    }

    private void count(int received) throws IOException {
        bytes += received;
        if (isSizeExceeded()) {
            throw new IOException("the response is too large");
        }
        if (System.nanoTime() - start > TIMEOUT.toNanos()) {
            throw new IOException("the download took longer than " + TIMEOUT.toMinutes() + " minutes");
        }
    }
}
