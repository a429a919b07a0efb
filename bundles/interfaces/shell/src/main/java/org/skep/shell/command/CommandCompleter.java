package org.skep.shell.command;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.command.OptionsFirst;
import org.skep.api.command.Role;
import org.skep.shell.line.ShellLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Computes tab completions for a command line, limited to the commands that the user's role may run. */
public final class CommandCompleter {

    private static final Set<String> FILTERS = Set.of("grep", "head", "sort", "tail", "wc");

    private final Supplier<CommandIndex> currentIndex;

    public CommandCompleter(Supplier<CommandIndex> currentIndex) {
        this.currentIndex = currentIndex;
    }

    /** Returns all candidates for the cursor position. They are not filtered by the prefix typed so far. */
    public Set<String> candidates(ShellLine.PartialCommand partialCommand, Role role) {
        if (partialCommand.piped() && partialCommand.before().isEmpty()) {
            return new TreeSet<>(FILTERS);
        }
        return candidates(partialCommand.before(), partialCommand.current().text(), role);
    }

    private Set<String> candidates(List<String> words, String current, Role role) {
        CommandIndex commandIndex = currentIndex.get();
        Set<String> next = new TreeSet<>();
        Optional<CommandIndex.Match> match = commandIndex.match(words);
        if (match.isEmpty() || match.get().wordCount() == words.size()) {
            next.addAll(commandIndex.nextWords(words, role));
        }
        if (match.isEmpty() || !role.includes(match.get().entry().role())) {
            return next;
        }
        CommandEntry entry = match.get().entry();
        List<String> arguments = words.subList(match.get().wordCount(), words.size());
        if (entry.name().equals("help")) {
            return commandIndex.nextWords(arguments, role);
        }
        if (entry.name().equals("watch") && !current.startsWith("-")) {
            return completeWatchedCommand(arguments, current, role);
        }
        try {
            next.addAll(entry.withModel(model -> completeArguments(model, arguments, current)));
        } catch (SkepException e) {
            return next;
        }
        return next;
    }

    private Set<String> completeWatchedCommand(List<String> arguments, String current, Role role) {
        int start = 0;
        while (start < arguments.size() && arguments.get(start).startsWith("-")) {
            // Skip an option of watch and its value.
            start += 2;
        }
        return start > arguments.size()
                ? Set.of()
                : candidates(arguments.subList(start, arguments.size()), current, role);
    }

    private static Set<String> completeArguments(CommandModel model, List<String> arguments, String current) {
        Set<String> usedOptions = new HashSet<>();
        OptionSpec optionAwaitingValue = null;
        int positionals = 0;
        boolean optionsFirst = model.spec().userObject().getClass().isAnnotationPresent(OptionsFirst.class);
        for (String argument : arguments) {
            if (optionAwaitingValue != null) {
                optionAwaitingValue = null;
            } else if (argument.startsWith("-") && argument.length() > 1 && !(optionsFirst && positionals > 0)) {
                OptionSpec option = model.spec().findOption(optionName(argument));
                if (option != null) {
                    usedOptions.addAll(List.of(option.names()));
                    optionAwaitingValue = takesValue(option) && !argument.contains("=") ? option : null;
                }
            } else {
                positionals++;
            }
        }
        if (optionAwaitingValue != null) {
            return values(optionAwaitingValue);
        }
        if (optionsFirst && positionals > 0) {
            return Set.of();
        }
        if (current.startsWith("-")) {
            int equals = current.indexOf('=');
            OptionSpec option = equals > 0 ? model.spec().findOption(optionName(current)) : null;
            return option == null
                    ? unusedOptions(model, usedOptions)
                    : prefixed(current.substring(0, equals + 1), values(option));
        }
        Set<String> values = parameterValues(model, positionals);
        return values.isEmpty() && current.isEmpty() ? unusedOptions(model, usedOptions) : values;
    }

    private static String optionName(String argument) {
        int equals = argument.indexOf('=');
        return equals > 0 ? argument.substring(0, equals) : argument;
    }

    private static boolean takesValue(OptionSpec option) {
        return option.arity().max() > 0 && option.type() != boolean.class && option.type() != Boolean.class;
    }

    private static Set<String> unusedOptions(CommandModel model, Set<String> usedOptions) {
        Set<String> names = new TreeSet<>();
        for (OptionSpec option : model.spec().options()) {
            boolean allowed = option.isMultiValue() || !usedOptions.contains(option.longestName());
            if (!option.hidden() && allowed) {
                names.add(option.longestName());
            }
        }
        return names;
    }

    private static Set<String> parameterValues(CommandModel model, int index) {
        for (PositionalParamSpec parameter : model.spec().positionalParameters()) {
            if (parameter.index().contains(index)) {
                return values(parameter);
            }
        }
        return Set.of();
    }

    private static Set<String> values(ArgSpec argument) {
        if (argument.completionCandidates() == null) {
            return Set.of();
        }
        List<String> values = new ArrayList<>();
        argument.completionCandidates().forEach(values::add);
        return new TreeSet<>(values);
    }

    private static Set<String> prefixed(String prefix, Set<String> values) {
        Set<String> prefixed = new TreeSet<>();
        values.forEach(value -> prefixed.add(prefix + value));
        return prefixed;
    }
}
