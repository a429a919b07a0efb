package org.skep.shell.builtin;

import java.util.List;
import org.skep.api.command.OptionsFirst;
import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code echo WORD...}. */
@OptionsFirst
@Command(name = "echo", description = "Print the arguments")
public final class EchoBuiltin implements Builtin {

    @Option(names = "-n", description = "Do not add a line break")
    private boolean noLineBreak;

    @Parameters(arity = "0..*", paramLabel = "WORD", description = "Text to print")
    private List<String> words = List.of();

    @Override
    public int run(ShellSession session, Interpreter shell) {
        session.out().print(text());
        return 0;
    }

    public String text() {
        return String.join(" ", words) + (noLineBreak ? "" : "\n");
    }
}
