package org.skep.shell.command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.OptionsFirst;
import org.skep.api.command.Role;
import org.skep.protocol.value.ControlCharacters;
import org.skep.shell.filter.PipeFilter;
import org.skep.shell.line.ShellLine;
import org.skep.shell.model.ContextualValues;
import org.skep.shell.model.OptionValues;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Computes tab completions for a command line, limited to the commands that the user's role may run. */
public final class CommandCompleter {

    private static final Pattern FILE_LABEL = Pattern.compile("\\b(FILE|DIR|JAR|ARCHIVE)\\b");

    private final Supplier<CommandIndex> currentIndex;
    private final Function<String, List<String>> fileNames;

    /** @param fileNames returns the paths that start with a prefix */
    public CommandCompleter(Supplier<CommandIndex> currentIndex, Function<String, List<String>> fileNames) {
        this.currentIndex = currentIndex;
        this.fileNames = fileNames;
    }

    /** Returns the candidates for the cursor position, with their descriptions. They need not match the typed prefix. */
    public SortedMap<String, String> candidates(ShellLine.PartialCommand partialCommand, Role role) {
        String current = partialCommand.current().text();
        SortedMap<String, String> candidates = candidates(partialCommand.before(), current, role);
        candidates.keySet().removeIf(ControlCharacters::occurIn);
        if (partialCommand.piped() && partialCommand.before().isEmpty()) {
            candidates.keySet().retainAll(PipeFilter.NAMES);
        }
        return candidates;
    }

    private SortedMap<String, String> candidates(List<String> words, String current, Role role) {
        CommandIndex commandIndex = currentIndex.get();
        SortedMap<String, String> next = new TreeMap<>();
        Optional<CommandIndex.Match> match = commandIndex.match(words);
        if (match.isEmpty() || match.get().wordCount() == words.size()) {
            next.putAll(commandWords(commandIndex, words, role));
        }
        if (match.isEmpty() || !role.includes(match.get().entry().role())) {
            return next;
        }
        CommandEntry entry = match.get().entry();
        List<String> arguments = words.subList(match.get().wordCount(), words.size());
        if (entry.name().equals("help")) {
            return commandWords(commandIndex, arguments, role);
        }
        if (entry.name().equals("watch") && !current.startsWith("-")) {
            return completeWatchedCommand(arguments, current, role);
        }
        try {
            next.putAll(entry.withModel(model -> completeArguments(model, arguments, current)));
        } catch (SkepException e) {
            return next;
        }
        return next;
    }

    /** The description of a group, such as {@code service}, lists the group's commands. */
    private static SortedMap<String, String> commandWords(CommandIndex index, List<String> words, Role role) {
        SortedMap<String, String> described = new TreeMap<>();
        for (String word : index.nextWords(words, role)) {
            List<String> command =
                    Stream.concat(words.stream(), Stream.of(word)).toList();
            described.put(
                    word,
                    index.match(command)
                            .filter(match -> match.wordCount() == command.size())
                            .map(match -> match.entry().summary())
                            .orElseGet(() -> String.join(", ", index.nextWords(command, role))));
        }
        return described;
    }

    private SortedMap<String, String> completeWatchedCommand(List<String> arguments, String current, Role role) {
        int start = 0;
        while (start < arguments.size() && arguments.get(start).startsWith("-")) {
            // Skip an option of watch and its value.
            start += 2;
        }
        return start > arguments.size()
                ? new TreeMap<>()
                : candidates(arguments.subList(start, arguments.size()), current, role);
    }

    private Map<String, String> completeArguments(CommandModel model, List<String> arguments, String current) {
        Set<String> usedOptions = new HashSet<>();
        OptionSpec optionAwaitingValue = null;
        List<String> parameters = new ArrayList<>();
        boolean optionsFirst = model.spec().userObject().getClass().isAnnotationPresent(OptionsFirst.class);
        for (String argument : arguments) {
            if (optionAwaitingValue != null) {
                optionAwaitingValue = null;
            } else if (argument.startsWith("-") && argument.length() > 1 && !(optionsFirst && !parameters.isEmpty())) {
                OptionSpec option = model.spec().findOption(optionName(argument));
                if (option != null) {
                    usedOptions.addAll(List.of(option.names()));
                    optionAwaitingValue = takesValue(option) && !argument.contains("=") ? option : null;
                }
            } else {
                parameters.add(argument);
            }
        }
        if (optionAwaitingValue != null) {
            return values(model, parameters, optionAwaitingValue, "", current);
        }
        if (optionsFirst && !parameters.isEmpty()) {
            return Map.of();
        }
        if (current.startsWith("-")) {
            int equals = current.indexOf('=');
            OptionSpec option = equals > 0 ? model.spec().findOption(optionName(current)) : null;
            return option == null
                    ? unusedOptions(model, usedOptions)
                    : values(
                            model, parameters, option, current.substring(0, equals + 1), current.substring(equals + 1));
        }
        int index = parameters.size();
        Map<String, String> values = model.spec().positionalParameters().stream()
                .filter(parameter -> parameter.index().contains(index))
                .findFirst()
                .map(parameter -> values(model, parameters, parameter, "", current))
                .orElse(Map.of());
        return values.isEmpty() && current.isEmpty() ? unusedOptions(model, usedOptions) : values;
    }

    private static String optionName(String argument) {
        int equals = argument.indexOf('=');
        return equals > 0 ? argument.substring(0, equals) : argument;
    }

    private static boolean takesValue(OptionSpec option) {
        return option.arity().max() > 0 && option.type() != boolean.class && option.type() != Boolean.class;
    }

    private static Map<String, String> unusedOptions(CommandModel model, Set<String> usedOptions) {
        Map<String, String> names = new HashMap<>();
        for (OptionSpec option : model.spec().options()) {
            boolean allowed = option.isMultiValue() || !usedOptions.contains(option.longestName());
            if (!option.hidden() && allowed) {
                names.put(option.longestName(), option.description().length == 0 ? "" : option.description()[0]);
            }
        }
        return names;
    }

    /** @param prefix precedes each value in the word, such as {@code --mode=} */
    private Map<String, String> values(
            CommandModel model, List<String> parameters, ArgSpec argument, String prefix, String typed) {
        List<String> values = new ArrayList<>();
        if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(values::add);
        }
        if (argument instanceof OptionSpec option) {
            mixinValues(model.spec(), option.longestName()).forEach(values::add);
        }
        if (model.spec().userObject() instanceof ContextualValues command) {
            values.addAll(command.valuesOf(argument, parameters));
        }
        if (FILE_LABEL.matcher(argument.paramLabel()).find()) {
            values.addAll(fileNames.apply(typed));
        }
        return values.stream().distinct().collect(Collectors.toMap(value -> prefix + value, value -> ""));
    }

    private static Stream<String> mixinValues(CommandSpec spec, String option) {
        return spec.mixins().values().stream()
                .flatMap(mixin -> mixin.userObject() instanceof OptionValues source
                        ? source.valuesOf(option).stream()
                        : mixinValues(mixin, option));
    }
}
