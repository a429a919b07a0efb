package org.skep.shell.session;

import java.io.InputStream;

/** Reads answers to prompts, such as passwords, from a terminal. */
public interface PromptReader {

    /**
     * Reads an answer without echo.
     *
     * @return null at the end of input or if the terminal is closed
     * @throws InterruptedException if the user presses Ctrl-C
     */
    String readHidden(String question) throws InterruptedException;

    /** Returns the content of the file argument {@code -}, which the user types or pastes. */
    InputStream readInput(boolean hidden) throws InterruptedException;

    /** Reads an answer with echo. */
    String readVisible(String question) throws InterruptedException;
}
