package org.skep.shell.builtin;

import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Command;

/** {@code exit}. */
@Command(name = "exit", description = "Exit the shell")
final class ExitBuiltin implements Builtin {

    @Override
    public int run(ShellSession session, Interpreter shell) {
        session.requestExit();
        return 0;
    }
}
