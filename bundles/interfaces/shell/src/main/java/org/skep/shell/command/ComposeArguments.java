package org.skep.shell.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Separates Compose's global options from the subcommand. Docker takes these options before the subcommand, as in
 * {@code compose -f site.yaml up}. Skep passes the options to the subcommand in their long form, because {@code -f} and
 * {@code -p} have other meanings in subcommands.
 *
 * @param options the options before the subcommand
 * @param words the remaining words, starting with {@code compose}
 */
record ComposeArguments(List<String> options, List<String> words) {

    private static final String GROUP = "compose";
    private static final String LEGACY_NAME = "docker-compose";
    private static final Map<String, String> LONG_NAMES = Map.of("-f", "--file", "-p", "--project-name");
    private static final Map<String, String> SUBCOMMAND_BY_FLAG = Map.of("--version", "version", "-v", "version");
    private static final Set<String> BOOLEAN_FLAGS = Set.of(
            "--help", "-h", "--dry-run", "--compatibility", "--verbose", "--no-ansi", "--no-color", "--all-resources");

    /** Returns the words unchanged if they are not a Compose command. */
    static ComposeArguments of(List<String> typed) {
        if (typed.isEmpty() || !typed.get(0).equals(GROUP) && !typed.get(0).equals(LEGACY_NAME)) {
            return new ComposeArguments(List.of(), typed);
        }
        List<String> options = new ArrayList<>();
        int next = 1;
        while (next < typed.size()
                && typed.get(next).startsWith("-")
                && !SUBCOMMAND_BY_FLAG.containsKey(typed.get(next))) {
            String option = typed.get(next++);
            int nameEnd = option.indexOf('=') < 0 ? option.length() : option.indexOf('=');
            String name = option.substring(0, nameEnd);
            options.add(LONG_NAMES.getOrDefault(name, name) + option.substring(nameEnd));
            if (nameEnd == option.length() && !BOOLEAN_FLAGS.contains(option) && next < typed.size()) {
                options.add(typed.get(next++));
            }
        }
        List<String> words = new ArrayList<>(List.of(GROUP));
        words.addAll(typed.subList(next, typed.size()));
        if (words.size() > 1) {
            words.set(1, SUBCOMMAND_BY_FLAG.getOrDefault(words.get(1), words.get(1)));
        }
        return new ComposeArguments(options, words);
    }
}
