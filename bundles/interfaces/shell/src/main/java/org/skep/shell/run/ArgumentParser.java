package org.skep.shell.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Suggestions;
import org.skep.api.command.Validatable;
import org.skep.shell.command.CommandModel;
import org.skep.shell.filter.PipeFilter;
import org.skep.template.Template;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/** Parses a command's arguments, and converts picocli's errors to one-line messages. */
final class ArgumentParser {

    private static final Pattern NUMERIC_FLAG = Pattern.compile("-\\d+");
    private static final Pattern POSITIONAL_ERROR_PREFIX =
            Pattern.compile("positional parameter at index \\S+ \\((.+?)\\):");
    private static final String ERROR_CODE = "ARGUMENTS_INVALID";

    private ArgumentParser() {}

    /** {@code head -5} means {@code head -n 5}, and {@code grep -5} means {@code grep -C 5}. */
    private static List<String> expandNumericFlags(CommandModel model, List<String> arguments) {
        Optional<String> flag =
                Stream.of("-n", "-C").filter(name -> takesValue(model, name)).findFirst();
        int endOfOptions = arguments.indexOf("--");
        List<String> result = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            boolean isOptionValue = i > 0 && takesValue(model, arguments.get(i - 1));
            if (flag.isPresent()
                    && !isOptionValue
                    && (endOfOptions < 0 || i < endOfOptions)
                    && NUMERIC_FLAG.matcher(argument).matches()) {
                result.add(flag.get());
                result.add(argument.substring(1));
            } else {
                result.add(argument);
            }
        }
        return result;
    }

    private static boolean takesValue(CommandModel model, String name) {
        OptionSpec option = model.spec().findOption(name);
        return option != null && option.arity().min() > 0;
    }

    static CommandLine.ParseResult parse(CommandModel model, List<String> arguments) {
        CommandLine.ParseResult parsed = parseOnly(model, arguments);
        try {
            if (!parsed.isUsageHelpRequested()) {
                Validatable.validateAll(model.spec());
                validateTemplates(model.spec());
            }
            return parsed;
        } catch (ParameterException e) {
            throw usageError(describe(e), model);
        }
    }

    /** Like {@link #parse}, without the command's own validation. */
    static CommandLine.ParseResult parseOnly(CommandModel model, List<String> arguments) {
        List<String> words = model.command() instanceof PipeFilter ? expandNumericFlags(model, arguments) : arguments;
        try {
            return model.line().parseArgs(words.toArray(String[]::new));
        } catch (CommandLine.UnmatchedArgumentException e) {
            throw unmatchedArgumentError(e, model);
        } catch (CommandLine.MissingParameterException e) {
            throw missingArgumentError(e, model);
        } catch (ParameterException e) {
            throw usageError(describe(e), model);
        }
    }

    /** {@link ListOptions} cannot validate itself, because the plug-in API has no parser for templates. */
    private static void validateTemplates(CommandSpec command) {
        if (command.userObject() instanceof ListOptions options) {
            Template.parse(Template.unescape(options.format()));
        }
        command.mixins().values().forEach(ArgumentParser::validateTemplates);
    }

    private static UsageException unmatchedArgumentError(CommandLine.UnmatchedArgumentException e, CommandModel model) {
        String word = e.getUnmatched().get(0);
        if (!word.startsWith("-") || word.length() == 1) {
            return usageError("unexpected argument: " + abbreviate(word), model);
        }
        String flag = word.contains("=") ? word.substring(0, word.indexOf('=')) : word;
        for (PositionalParamSpec parameter : model.spec().positionalParameters()) {
            if (flag.equalsIgnoreCase("--" + parameter.paramLabel())) {
                return usageError(
                        "unknown flag: " + flag + ": " + parameter.paramLabel()
                                + " is a positional argument, which follows the flags",
                        model);
            }
        }
        List<String> longOptions = model.spec().options().stream()
                .filter(option -> !option.hidden())
                .flatMap(option -> List.of(option.names()).stream())
                .filter(name -> name.startsWith("--"))
                .toList();
        return Suggestions.nearest(flag, longOptions)
                .map(near ->
                        new UsageException(ERROR_CODE, "unknown flag: " + flag + " (did you mean '" + near + "'?)"))
                .orElseGet(() -> usageError("unknown flag: " + abbreviate(flag), model));
    }

    private static UsageException missingArgumentError(CommandLine.MissingParameterException e, CommandModel model) {
        List<ArgSpec> missing = e.getMissing();
        if (missing.isEmpty()) {
            return usageError(firstLine(e.getMessage()), model);
        }
        if (missing.get(0) instanceof OptionSpec option && option.required() == false) {
            return usageError("the flag " + option.longestName() + " needs a value", model);
        }
        String names = missing.stream().map(ArgumentParser::name).distinct().collect(Collectors.joining(", "));
        return usageError("missing: " + names, model);
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option
                ? option.longestName()
                : ((PositionalParamSpec) argument).paramLabel();
    }

    private static String describe(ParameterException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof SkepException skep) {
                return skep.line();
            }
        }
        ArgSpec argument = e.getArgSpec();
        if (argument != null && argument.type().isEnum() && argument.completionCandidates() != null) {
            return "'" + abbreviate(e.getValue()) + "' is not a value of " + name(argument) + " (it takes "
                    + String.join(", ", argument.completionCandidates()) + ")";
        }
        String message =
                firstLine(POSITIONAL_ERROR_PREFIX.matcher(e.getMessage()).replaceFirst("$1:"));
        boolean secret = e.getArgSpec() != null && CommandModel.isSecret(e.getArgSpec());
        return secret && e.getValue() != null && !e.getValue().isEmpty()
                ? message.replace(e.getValue(), "***")
                : message;
    }

    static UsageException usageError(ParameterException e) {
        return usageError(describe(e), e.getCommandLine().getCommandSpec().name());
    }

    private static UsageException usageError(String message, CommandModel model) {
        return usageError(message, model.spec().name());
    }

    private static UsageException usageError(String message, String command) {
        return new UsageException(ERROR_CODE, message + " (see '" + command + " --help')");
    }

    private static String firstLine(String message) {
        return abbreviate(message.lines().findFirst().orElse("invalid arguments"));
    }

    private static String abbreviate(String text) {
        return text.length() <= 300 ? text : text.substring(0, 297) + "...";
    }
}
