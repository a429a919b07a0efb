package org.skep.shell.line;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the commands of a line that would read their input from the terminal. */
public final class TerminalInput {

    private static final Pattern INPUT_ARGUMENT = Pattern.compile("-|.*=-|--password-stdin");

    private TerminalInput() {}

    /** Whether more lines follow a command that would read the terminal. */
    public static boolean hasPastedValue(String text) {
        return findPastedValue(text).isPresent();
    }

    /** Whether a command of the line would read the terminal. */
    public static boolean readsTerminal(String text) {
        return ShellLine.parseLenient(text).pipelines().stream().anyMatch(TerminalInput::readsTerminal);
    }

    private static boolean readsTerminal(Pipeline pipeline) {
        List<ShellWord> words = Pipeline.command(pipeline.stages().get(0));
        return pipeline.input().isEmpty()
                && !words.isEmpty()
                && !words.get(0).text().equals("echo")
                && words.stream()
                        .anyMatch(word -> INPUT_ARGUMENT.matcher(word.text()).matches());
    }

    /** Returns the position of the lines that follow such a command. */
    static Optional<Integer> findPastedValue(String text) {
        return ShellLine.parseLenient(text).pipelines().stream()
                .filter(TerminalInput::readsTerminal)
                .findFirst()
                .map(pipeline -> text.indexOf('\n', pipeline.end()) + 1)
                .filter(start -> start > 0 && !text.substring(start).isBlank());
    }
}
