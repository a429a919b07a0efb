package org.skep.http.server;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.skep.api.util.Threads;
import org.skep.http.Connection;

/**
 * A read that runs in another thread while a response is streaming. It yields the first byte of the next request, or detects a disconnect.
 */
record ReadAhead(FutureTask<Integer> pendingRead, byte[] buffer) {

    static ReadAhead start(Connection connection) {
        byte[] buffer = new byte[1];
        FutureTask<Integer> reading = new FutureTask<>(() -> connection.read(buffer, 0, buffer.length));
        Threads.start("http read-ahead", reading);
        return new ReadAhead(reading, buffer);
    }

    /** Returns the number of bytes read, or -1 at the end of the input. */
    int take(byte[] target, int offset) throws IOException {
        int count = await();
        System.arraycopy(buffer, 0, target, offset, Math.max(0, count));
        return count;
    }

    private int await() throws IOException {
        try {
            return pendingRead.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    boolean atEnd() {
        try {
            return pendingRead.isDone() && await() < 0;
        } catch (IOException e) {
            // A broken connection counts as a disconnect.
            return true;
        }
    }
}
