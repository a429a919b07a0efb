package org.skep.shell.builtin;

import java.util.List;
import org.skep.shell.command.CommandIndex;
import org.skep.shell.line.Variables;
import org.skep.shell.session.ShellSession;

/** The operations of the shell that built-in commands use. */
public interface Interpreter {

    /** Exit status: the operation failed. */
    int FAILED = 1;

    /** Exit status: the command line is invalid. */
    int USAGE_ERROR = 2;

    /**
     * Runs a command line and prints its output.
     *
     * @return the exit status
     * @throws InterruptedException if a command was interrupted; the rest of the line does not run
     */
    int run(String text, Variables variables, ShellSession session) throws InterruptedException;

    default int run(String text, ShellSession session) throws InterruptedException {
        return run(text, Variables.NONE, session);
    }

    /** Returns the errors in the syntax, the commands and the flags of a command line, and runs nothing. */
    List<String> check(String text, Variables variables, ShellSession session) throws InterruptedException;

    /**
     * Returns the output of {@code help} for these arguments.
     *
     * @param all whether to list every command instead of the topics
     */
    String help(List<String> typed, boolean all, ShellSession session);

    /** Returns the index of the current commands, including built-ins. */
    CommandIndex commandIndex(ShellSession session);
}
