package org.skep.manual;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The options that many commands describe in the same words. The CLI reference describes each of them once. */
record CommonOptions(List<Option> options) {

    private static final int MIN_COMMANDS = 5;

    /** Every command has this option. */
    private static final String HELP = "-h, --help";

    /** The names of an option in a help text, its value, and its description with the continuation lines. */
    private static final Pattern OPTION = Pattern.compile("(?m)^ {2,6}((?:-\\w, )?--[\\w-]+)(\\S*)(.*\n(?: {8}.*\n)*)");

    record Option(String names, String value, String description) {

        static Option of(MatchResult match) {
            return new Option(
                    match.group(1), match.group(2), match.group(3).strip().replaceAll("\\s+", " "));
        }

        /** The short name distinguishes options with the same long name. */
        String label() {
            return names.replace(", ", "/");
        }
    }

    static CommonOptions of(Collection<String> helpTexts) {
        List<Option> common = new ArrayList<>();
        helpTexts.stream()
                .flatMap(help -> OPTION.matcher(help).results().map(Option::of))
                .collect(Collectors.groupingBy(option -> option, Collectors.counting()))
                .entrySet()
                .stream()
                .filter(count -> count.getValue() >= MIN_COMMANDS)
                .sorted(Comparator.comparing((Map.Entry<Option, Long> count) -> -count.getValue())
                        .thenComparing(count -> count.getKey().description()))
                .map(Map.Entry::getKey)
                // A label must have one meaning, so the rarer descriptions stay with their commands.
                .filter(option ->
                        common.stream().noneMatch(other -> other.label().equals(option.label())))
                .forEachOrdered(common::add);
        common.sort(Comparator.comparing(option -> option.names().replaceFirst("^-\\w, ", "")));
        return new CommonOptions(List.copyOf(common));
    }

    String section() {
        return options.stream()
                .map(option -> "| `%s%s` | %s |\n"
                        .formatted(option.label(), option.value().replace("|", "\\|"), option.description()))
                .collect(Collectors.joining("", """

                        ## Common options

                        Every command has `--help`. A command has the other options of this table if its line `Common:` names them.

                        | Option | Description |
                        | --- | --- |
                        """, ""));
    }

    /** Replaces the common options in a help text with one line that names them. */
    String abbreviate(String help) {
        List<String> labels = new ArrayList<>();
        String rest = OPTION.matcher(help).replaceAll(match -> {
            Option option = Option.of(match);
            if (!options.contains(option)) {
                return "$0";
            }
            if (!option.names().equals(HELP)) {
                labels.add(option.label());
            }
            return "";
        });
        return labels.isEmpty() ? rest : rest.stripTrailing() + "\nCommon: " + String.join(" ", labels);
    }
}
