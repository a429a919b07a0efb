package org.skep.shell.run;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.shell.builtin.EchoBuiltin;
import org.skep.shell.line.ShellWord;
import picocli.CommandLine.Model.OptionSpec;

/** Rejects a variable's value that the parser has read as a flag. */
record ValueFlagCheck(ParsedArguments command) {

    void run() {
        Map<String, Long> words = count(command.ownWords().stream().map(ShellWord::text));
        // "watch" parses its parameters again.
        boolean passesParameters = command.model().line().isStopAtPositional();
        Map<String, Long> values = count(command.arguments()
                .filter(argument -> argument.isOption() || !passesParameters)
                .flatMap(argument -> argument.originalStringValues().stream()));
        for (ShellWord word : command.ownWords()) {
            if (mayNameFlag(word) && words.get(word.text()) > values.getOrDefault(word.text(), 0L)) {
                throw new UsageException(
                        "VALUE_IS_FLAG",
                        "the value of a variable cannot be a flag of '"
                                + command.model().spec().name()
                                + "' (write --FLAG=${NAME}, or put -- before a value that starts with '-')");
            }
        }
    }

    private boolean mayNameFlag(ShellWord word) {
        if (word.valueStart().isEmpty()
                || !word.text().startsWith("-")
                || word.text().matches("-\\d*")
                || command.model().command() instanceof EchoBuiltin) {
            return false;
        }
        String written = word.text().substring(0, word.valueStart().getAsInt());
        OptionSpec shortFlag = written.length() < 2
                ? null
                : command.model().spec().posixOptionsMap().get(written.charAt(1));
        return !written.contains("=") && (shortFlag == null || shortFlag.arity().min() == 0);
    }

    private static Map<String, Long> count(Stream<String> texts) {
        return texts.collect(Collectors.groupingBy(text -> text, Collectors.counting()));
    }
}
