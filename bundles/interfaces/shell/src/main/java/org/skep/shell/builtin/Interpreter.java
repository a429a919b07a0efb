package org.skep.shell.builtin;

import java.util.List;
import org.skep.shell.command.CommandIndex;
import org.skep.shell.session.ShellSession;

/** The operations of the shell that built-in commands use. */
public interface Interpreter {

    /**
     * Runs a command line and prints its output.
     *
     * @return the exit status
     * @throws InterruptedException if a command was interrupted; the rest of the line does not run
     */
    int run(String text, ShellSession session) throws InterruptedException;

    /** Returns the output of {@code help} for these arguments. */
    String help(List<String> typed, ShellSession session);

    /** Returns the index of the current commands, including built-ins. */
    CommandIndex commandIndex(ShellSession session);
}
