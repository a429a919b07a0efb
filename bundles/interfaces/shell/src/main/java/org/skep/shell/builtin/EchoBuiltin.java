package org.skep.shell.builtin;

import java.util.List;
import org.skep.api.command.OptionsFirst;
import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code echo WORD...}. */
@OptionsFirst
@Command(name = "echo", description = "Print the arguments")
final class EchoBuiltin implements Builtin {

    @Parameters(arity = "0..*", paramLabel = "WORD", description = "Text to print")
    private List<String> words = List.of();

    @Override
    public int run(ShellSession session, Interpreter shell) {
        session.out().print(String.join(" ", words) + "\n");
        return 0;
    }
}
