package org.skep.images.internal;

import java.io.IOException;
import java.io.InputStream;

/** Limits the size of a tar entry's headers, which the tar reader keeps in memory however long they are. */
final class TarHeaderLimit extends InputStream {

    private static final int MAX_HEADER_BYTES = 64 << 10;

    private final InputStream in;
    private long remaining = Long.MAX_VALUE;

    TarHeaderLimit(InputStream in) {
        this.in = in;
    }

    void startHeader() {
        remaining = MAX_HEADER_BYTES;
    }

    void endHeader() {
        remaining = Long.MAX_VALUE;
    }

    @Override
    public int read() throws IOException {
        byte[] value = new byte[1];
        return read(value, 0, 1) < 0 ? -1 : value[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (remaining <= 0) {
            throw new IOException("the headers of a file have more than " + MAX_HEADER_BYTES + " bytes");
        }
        int count = in.read(buffer, offset, length);
        remaining -= Math.max(0, count);
        return count;
    }
}
