package org.skep.api.runtime;

/**
 * Receives the output and the result of a command. Calls are never concurrent. {@code output} may block to apply
 * backpressure.
 */
public interface ExecSink {

    void output(LogSink.Stream stream, byte[] data);

    /** Called when the command has exited. No further calls follow. */
    void ended(int exitCode);

    /**
     * Called when the command could not be started, or its connection was lost. No further calls follow.
     *
     * @param problem a one-line message
     */
    void failed(String problem);
}
