package org.skep.shell.run;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.command.RunsProgram;
import org.skep.api.text.Secrecy;
import org.skep.shell.command.CommandModel;
import org.skep.shell.line.ShellLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Builds the text of a command from the parser's result, with only the values that are declared as not secret. */
record RecordedCommand(CommandModel model, ParseResult parsed) {

    /** A name, a path, an address, a schedule or an image. */
    private static final Pattern PLAIN_PARAMETER = Pattern.compile("(@|~/)?[\\w .,:/*+\\[\\]-]*(@sha256:\\w+)?");

    String text() {
        // With --help, the parser ignores errors, so a value may belong to another argument.
        if (parsed.isUsageHelpRequested()) {
            return model.spec().name() + " --help";
        }
        List<String> words = new ArrayList<>(List.of(model.spec().name()));
        List<String> parameters = new ArrayList<>();
        for (ArgSpec argument : new LinkedHashSet<>(parsed.matchedArgs())) {
            if (argument instanceof OptionSpec option) {
                words.addAll(describe(option));
            } else if (model.command().getClass().isAnnotationPresent(RunsProgram.class)) {
                parameters.addAll(argument.originalStringValues());
            } else {
                argument.originalStringValues().forEach(value -> words.add(describe(argument, value)));
            }
        }
        parameters.remove("--");
        if (!parameters.isEmpty()) {
            words.add(Secrecy.withoutArguments(parameters.remove(0)));
            words.add(Secrecy.withoutArguments(String.join(" ", parameters)));
        }
        return String.join(" ", words).strip();
    }

    private List<String> describe(OptionSpec option) {
        String name = Stream.of(option.names())
                .filter(parsed.originalArgs()::contains)
                .findFirst()
                .orElse(option.longestName());
        List<String> values = option.originalStringValues();
        if (values.isEmpty() || option.typeInfo().isBoolean()) {
            return List.of(values.isEmpty() || Boolean.parseBoolean(values.getLast()) ? name : name + "=false");
        }
        return values.stream()
                .map(value -> name + (option.arity().min() == 0 ? "=" : " ") + describe(option, value))
                .toList();
    }

    private static String describe(ArgSpec argument, String value) {
        // A forgotten flag turns a variable, a URL or a token into a parameter.
        String name = argument.paramLabel().contains("=") ? value.replaceFirst("=\\d+$", "") : value;
        boolean plausible =
                (argument.isOption() || PLAIN_PARAMETER.matcher(name).matches())
                        && Secrecy.mask(value).equals(value);
        return CommandModel.isRecorded(argument) && plausible || value.equals("-")
                ? ShellLine.quote(value)
                : Secrecy.STARS;
    }
}
