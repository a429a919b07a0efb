package org.skep.api.runtime;

import java.util.List;

/**
 * The options of a command to run inside a task.
 *
 * @param command the program and its arguments; empty only for an attach
 * @param env environment variables as {@code NAME=value}, which override the task's variables
 * @param user {@code NAME|UID[:GROUP|GID]}; empty for the task's user
 * @param workdir the working directory; empty for the task's working directory
 * @param input whether standard input is attached
 * @param terminal whether to allocate a terminal, which merges the output into one stream
 */
public record ExecOptions(
        List<String> command, List<String> env, String user, String workdir, boolean input, boolean terminal) {
    public ExecOptions {
        command = List.copyOf(command);
        env = List.copyOf(env);
    }
}
