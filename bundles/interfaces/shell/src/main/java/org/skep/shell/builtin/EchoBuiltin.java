package org.skep.shell.builtin;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.command.OptionsFirst;
import org.skep.shell.line.HereDocument;
import org.skep.shell.line.Pipeline;
import org.skep.shell.line.ShellWord;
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

    /**
     * Returns the words of any command. For {@code echo}, inserts {@code --} before the text, because a password or the
     * value of a variable may look like a flag.
     */
    public static List<String> markText(List<ShellWord> stage) {
        List<ShellWord> command = Pipeline.command(stage);
        List<String> words = stage.stream().map(ShellWord::text).collect(Collectors.toCollection(ArrayList::new));
        if (command.isEmpty() || !command.get(0).text().equals("echo")) {
            return words;
        }
        int text = stage.size() - command.size() + 1;
        while (text < stage.size() && isLiteral(stage.get(text), "-n|-h|--help")) {
            text++;
        }
        if (text < stage.size() && !isLiteral(stage.get(text), "--")) {
            words.add(text, "--");
        }
        return words;
    }

    private static boolean isLiteral(ShellWord word, String pattern) {
        return word.text().matches(pattern) && word.literal();
    }

    /** Returns the output as the input of another command, with the positions of the values of variables. */
    public HereDocument.Body asInput(List<ShellWord> stage) {
        List<HereDocument.Value> values = new ArrayList<>();
        int offset = 0;
        for (ShellWord word : stage.subList(stage.size() - words.size(), stage.size())) {
            for (HereDocument.Value value : word.values()) {
                values.add(new HereDocument.Value(offset + value.start(), offset + value.end()));
            }
            offset += word.text().length() + 1;
        }
        return new HereDocument.Body(text(), 0, 0, Optional.empty(), values);
    }

    public String text() {
        return String.join(" ", words) + (noLineBreak ? "" : "\n");
    }
}
