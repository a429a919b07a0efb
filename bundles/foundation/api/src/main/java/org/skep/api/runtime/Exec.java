package org.skep.api.runtime;

/** An exec session: a command that runs inside a task. Thread-safe. */
public interface Exec extends AutoCloseable {

    /**
     * Writes to the command's standard input. Blocks while the command does not read. Input is dropped once the command
     * has closed its input or exited.
     */
    void input(byte[] data) throws InterruptedException;

    /** Closes the command's standard input. */
    void endOfInput();

    /** Sets the terminal size in characters. Ignored without a terminal. */
    void resize(int width, int height);

    /** Ends the session, and kills the command if the runtime can. The sink receives no further calls. */
    @Override
    void close();
}
