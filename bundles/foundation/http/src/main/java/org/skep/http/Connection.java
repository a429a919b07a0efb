package org.skep.http;

import java.io.Closeable;
import java.io.IOException;

/**
 * A bidirectional byte stream over a Unix socket, TLS or an SSH channel. Each direction can end separately. One thread
 * may read while another writes.
 */
public interface Connection extends Closeable {

    /**
     * Blocks until at least one byte is available.
     *
     * @return the number of bytes read, or -1 if the peer has ended its output
     */
    int read(byte[] buffer, int offset, int length) throws IOException;

    /** Writes all bytes. Blocks while the peer is not reading. */
    void write(byte[] buffer, int offset, int length) throws IOException;

    /** Half-closes the connection: ends the output and leaves the input open. */
    void endOutput() throws IOException;

    /** Closes both directions and unblocks threads in the other methods. */
    @Override
    void close() throws IOException;
}
