package org.skep.shell.visit;

import java.util.List;

/**
 * Command executor: an OSGi service that runs shell commands with the same role checks and audit log as the interactive
 * shell.
 */
public interface Lines {

    /**
     * Runs a command on the calling thread.
     *
     * @param words the command and its arguments, all taken literally
     * @return the exit status
     * @throws InterruptedException if the command was interrupted
     */
    int run(List<String> words, Visitor visitor) throws InterruptedException;
}
