package org.skep.shell.builtin;

import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Command;

/** {@code whoami}. */
@Command(name = "whoami", description = "Show your user name and role")
final class WhoamiBuiltin implements Builtin {

    @Override
    public int run(ShellSession session, Interpreter shell) {
        session.out().print(session.describeUser() + "\n");
        return 0;
    }
}
