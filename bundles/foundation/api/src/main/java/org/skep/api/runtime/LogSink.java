package org.skep.api.runtime;

import java.time.Instant;

/** Receives log lines. Calls are never concurrent. {@code line} may block to apply backpressure. */
public interface LogSink {

    enum Stream {
        STDOUT,
        STDERR
    }

    /** @param data the line, including the line feed, if any */
    void line(Instant time, Stream stream, byte[] data);

    /**
     * Called at the end of the log. No further calls follow.
     *
     * @param problem a one-line reason if the log is incomplete; otherwise empty
     */
    void end(String problem);
}
