package org.skep.shell.builtin;

import java.util.List;
import org.skep.shell.render.Pager;
import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code help [COMMAND]}. */
@Command(name = "help", description = "List commands, or show help for a command")
final class HelpBuiltin implements Builtin {

    @Option(
            names = {"-a", "--all"},
            description = "List every command")
    private boolean all;

    @Parameters(arity = "0..*", paramLabel = "COMMAND", description = "Command or command group")
    private List<String> words = List.of();

    @Override
    public int run(ShellSession session, Interpreter shell) throws InterruptedException {
        Pager.show(shell.help(words, all, session), session);
        return 0;
    }
}
