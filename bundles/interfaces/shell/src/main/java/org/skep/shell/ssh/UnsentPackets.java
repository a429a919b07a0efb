package org.skep.shell.ssh;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;

/**
 * Limits the packets of a channel that wait to be written to the socket. MINA limits them only by the channel's window,
 * which the client chooses and which can be gigabytes. Thread-safe.
 */
final class UnsentPackets {

    private static final int MAX_BYTES = 256 * 1024;

    /** The capacity of one packet. */
    private static final int MAX_WRITE_SIZE = 32 * 1024;

    private long unsentBytes;

    /** Counts a queued packet. Never blocks, because MINA's I/O threads also send packets. */
    synchronized void add(int bytes) {
        unsentBytes += bytes;
    }

    /** Called when a packet was written or has failed. */
    synchronized void remove(int bytes) {
        unsentBytes -= bytes;
        notifyAll();
    }

    private synchronized void awaitCapacity() throws InterruptedIOException {
        while (unsentBytes >= MAX_BYTES) {
            try {
                wait();
            } catch (InterruptedException e) {
                throw new InterruptedIOException("interrupted while waiting for the client to read");
            }
        }
    }

    /** Returns a stream that writes to one of the channel's streams, and blocks while the limit is reached. */
    OutputStream throttle(OutputStream target) {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int written = 0; written < length; written += MAX_WRITE_SIZE) {
                    awaitCapacity();
                    target.write(bytes, offset + written, Math.min(MAX_WRITE_SIZE, length - written));
                }
            }

            @Override
            public void flush() throws IOException {
                target.flush();
            }

            @Override
            public void close() throws IOException {
                target.close();
            }
        };
    }
}
