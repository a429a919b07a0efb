package org.skep.shell.run;

import java.util.List;
import java.util.stream.Stream;
import org.skep.shell.builtin.Builtin;
import org.skep.shell.command.CommandModel;
import org.skep.shell.line.ShellWord;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParseResult;

/** The words of a command, with the options and parameters that have received the words. */
record ParsedArguments(List<ShellWord> words, CommandModel model, ParseResult parsed) {

    /** Returns the words without those of a task's command, which follows the first parameter. */
    List<ShellWord> ownWords() {
        int parameters = parameters().size();
        return startsProgram() && parameters > 0 ? words.subList(0, words.size() - parameters + 1) : words;
    }

    private boolean startsProgram() {
        return model.line().isStopAtPositional() && !(model.command() instanceof Builtin);
    }

    /** Returns the parameters of a command whose options come first. */
    List<ShellWord> parameters() {
        int count = parsed.matchedPositionalsSet().stream()
                .mapToInt(parameter -> parameter.originalStringValues().size())
                .sum();
        return words.subList(words.size() - count, words.size());
    }

    Stream<ArgSpec> arguments() {
        return Stream.concat(parsed.matchedOptionsSet().stream(), parsed.matchedPositionalsSet().stream());
    }

    /** Returns the arguments whose value is the word, or is attached to a flag in the word. */
    Stream<ArgSpec> receivers(ShellWord word) {
        return arguments()
                .filter(argument -> argument.originalStringValues().stream()
                        .anyMatch(value -> word.text().equals(value)
                                || word.text().startsWith("-")
                                        && !value.isEmpty()
                                        && word.text().endsWith(value)));
    }
}
