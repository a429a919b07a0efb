package org.skep.shell.run;

import org.skep.shell.builtin.Builtin;
import org.skep.shell.builtin.Interpreter;
import org.skep.shell.render.Pager;
import org.skep.shell.session.ShellSession;

/** Runs instead of a command that was called with {@code --help}. */
record HelpText(String text) implements Builtin {

    @Override
    public int run(ShellSession session, Interpreter shell) throws InterruptedException {
        Pager.show(text, session);
        return 0;
    }
}
