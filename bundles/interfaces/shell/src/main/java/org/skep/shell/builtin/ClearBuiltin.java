package org.skep.shell.builtin;

import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Command;

/** {@code clear}. */
@Command(name = "clear", description = "Clear the screen")
final class ClearBuiltin implements Builtin {

    @Override
    public int run(ShellSession session, Interpreter shell) {
        session.screen().ifPresent(screen -> {
            // Move the cursor to the top left corner and erase the screen.
            session.out().print("\u001b[H\u001b[2J");
            session.out().flush();
        });
        return 0;
    }
}
