package org.skep.shell.visit;

import java.util.List;
import org.skep.api.SkepException;
import org.skep.shell.line.Pipeline;
import org.skep.shell.line.ShellLine;
import org.skep.shell.line.ShellWord;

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

    /**
     * Splits a command into words, as the shell does.
     *
     * @throws SkepException if the line has a syntax error, or is not exactly one command
     */
    static List<String> split(String line) {
        List<Pipeline> pipelines = ShellLine.parse(line).pipelines();
        if (pipelines.size() != 1
                || pipelines.get(0).stages().size() != 1
                || pipelines.get(0).document().isPresent()) {
            throw SkepException.user(
                    ShellLine.INVALID, "the line must be one command", "quote | ; && and << to use them literally");
        }
        return pipelines.get(0).stages().get(0).stream().map(ShellWord::text).toList();
    }
}
