package org.skep.shell.session;

/** Reads answers to prompts, such as passwords, from a terminal. */
public interface PromptReader {

    /**
     * Reads an answer without echo.
     *
     * @return null at the end of input or if the terminal is closed
     * @throws InterruptedException if the user presses Ctrl-C
     */
    String readHidden(String question) throws InterruptedException;

    /** Reads an answer with echo. */
    String readVisible(String question) throws InterruptedException;
}
