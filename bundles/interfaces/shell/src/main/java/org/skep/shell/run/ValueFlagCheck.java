package org.skep.shell.run;

import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.shell.builtin.EchoBuiltin;
import org.skep.shell.line.ShellWord;
import picocli.CommandLine.Model.OptionSpec;

/** Reports a variable's value that the parser has read as a flag. Only a variable without quotes can supply a flag. */
record ValueFlagCheck(ParsedArguments command, Consumer<String> warn) {

    void run() {
        Map<String, Long> words = count(command.ownWords().stream().map(ShellWord::text));
        // "watch" parses its parameters again.
        boolean passesParameters = command.model().line().isStopAtPositional();
        Map<String, Long> values = count(command.arguments()
                .filter(argument -> argument.isOption() || !passesParameters)
                .flatMap(argument -> argument.originalStringValues().stream()));
        for (ShellWord word : command.ownWords()) {
            if (mayNameFlag(word) && words.get(word.text()) > values.getOrDefault(word.text(), 0L)) {
                report(word);
            }
        }
    }

    private void report(ShellWord word) {
        String flag = "a flag of '" + command.model().spec().name()
                + "' (for a value, write --FLAG=${NAME}, or put -- before the variable)";
        if (!word.bareVariable()) {
            throw new UsageException("VALUE_IS_FLAG", "a variable in quotes or within a word cannot be " + flag);
        }
        warn.accept("the value of a variable is " + flag);
    }

    private boolean mayNameFlag(ShellWord word) {
        if (word.values().stream().allMatch(value -> value.start() == value.end())
                || !word.text().startsWith("-")
                || word.text().matches("-\\d*")
                || command.model().command() instanceof EchoBuiltin) {
            return false;
        }
        String written = word.text().substring(0, word.values().get(0).start());
        OptionSpec shortFlag = written.length() < 2
                ? null
                : command.model().spec().posixOptionsMap().get(written.charAt(1));
        return !written.contains("=") && (shortFlag == null || shortFlag.arity().min() == 0);
    }

    private static Map<String, Long> count(Stream<String> texts) {
        return texts.collect(Collectors.groupingBy(text -> text, Collectors.counting()));
    }
}
