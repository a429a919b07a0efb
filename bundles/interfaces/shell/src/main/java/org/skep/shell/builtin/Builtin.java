package org.skep.shell.builtin;

import java.util.List;
import org.skep.shell.session.ShellSession;

/** A built-in shell command. Unlike other commands, a built-in can run further command lines. */
public interface Builtin {

    /** @return the exit status */
    int run(ShellSession session, Interpreter shell) throws InterruptedException;

    /** Returns the errors in the command lines that this command would run. */
    default List<String> check(ShellSession session, Interpreter shell) throws InterruptedException {
        return List.of();
    }

    /** Whether the command does more than print, and so must keep running after its output is closed. */
    default boolean hasSideEffects() {
        return false;
    }
}
