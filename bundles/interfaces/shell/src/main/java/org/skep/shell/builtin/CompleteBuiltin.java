package org.skep.shell.builtin;

import java.util.List;
import org.skep.shell.command.CommandCompleter;
import org.skep.shell.line.ShellLine;
import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code complete LINE}: prints completion candidates for the completion scripts of other shells. */
@Command(name = "complete", description = "Print completions for a partial command line")
final class CompleteBuiltin implements Builtin {

    @Parameters(paramLabel = "LINE", description = "Partial command line, as a single argument")
    private String line;

    @Override
    public int run(ShellSession session, Interpreter shell) {
        ShellLine.PartialCommand partialCommand = ShellLine.parsePartial(line);
        // The other shell completes file names.
        CommandCompleter completer = new CommandCompleter(() -> shell.commandIndex(session), prefix -> List.of());
        completer.candidates(partialCommand, session.role()).keySet().stream()
                .filter(word -> word.startsWith(partialCommand.current().text()))
                .forEach(word -> session.out().print(word + "\n"));
        return 0;
    }
}
