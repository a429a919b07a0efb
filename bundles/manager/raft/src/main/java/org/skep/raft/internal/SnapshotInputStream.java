package org.skep.raft.internal;

import java.io.InputStream;
import org.skep.raft.core.RaftSnapshot;

/** Reads a snapshot's content sequentially. */
final class SnapshotInputStream extends InputStream {

    private final RaftSnapshot snapshot;
    private long offset;

    SnapshotInputStream(RaftSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    @Override
    public int read() {
        byte[] next = new byte[1];
        return read(next, 0, 1) < 0 ? -1 : next[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int bufferOffset, int length) {
        int size = (int) Math.min(length, snapshot.size() - offset);
        if (size == 0) {
            return length == 0 ? 0 : -1;
        }
        System.arraycopy(snapshot.content().read(offset, size), 0, buffer, bufferOffset, size);
        offset += size;
        return size;
    }
}
