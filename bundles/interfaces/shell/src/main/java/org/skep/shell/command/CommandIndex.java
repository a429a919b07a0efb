package org.skep.shell.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.StackScope;
import org.skep.api.command.Suggestions;
import org.skep.shell.line.Pipeline;

/** A snapshot of the available commands, indexed by name and alias. */
public final class CommandIndex {

    private final NavigableMap<String, CommandEntry> byName = new TreeMap<>();

    public CommandIndex(Collection<? extends CommandEntry> entries) {
        for (CommandEntry entry : entries) {
            entry.names().forEach(name -> byName.put(name, entry));
        }
    }

    /** Returns the commands that the role may run, sorted by name and without aliases. */
    public Collection<CommandEntry> visibleTo(Role role) {
        Map<String, CommandEntry> visible = new TreeMap<>();
        for (CommandEntry entry : byName.values()) {
            if (role.includes(entry.role())) {
                visible.put(entry.name(), entry);
            }
        }
        return visible.values();
    }

    /** Returns the commands that a user with this scope may run. */
    public CommandIndex within(StackScope scope) {
        return scope.isLimited()
                ? new CommandIndex(byName.values().stream()
                        .filter(CommandEntry::stackScoped)
                        .toList())
                : this;
    }

    private static List<String> normalize(List<String> words) {
        return ComposeArguments.of(words.subList(Pipeline.countIgnoredWords(words), words.size()))
                .words();
    }

    public CommandIndex without(String name) {
        return new CommandIndex(byName.values().stream()
                .filter(entry -> !entry.name().equals(name))
                .toList());
    }

    /** Whether the words are a command's name or its first words. */
    public boolean startsName(List<String> words) {
        String text = String.join(" ", words);
        String name = byName.ceilingKey(text);
        return name != null && (name + " ").startsWith(text + " ");
    }

    /** Finds the command that the first words name. The longest match wins. */
    public Optional<Match> match(List<String> words) {
        int skipped = Pipeline.countIgnoredWords(words);
        ComposeArguments composeArguments = ComposeArguments.of(words.subList(skipped, words.size()));
        for (int length = Math.min(composeArguments.words().size(), 4); length > 0; length--) {
            CommandEntry entry =
                    byName.get(String.join(" ", composeArguments.words().subList(0, length)));
            if (entry != null) {
                return Optional.of(new Match(
                        entry, skipped + composeArguments.options().size() + length, composeArguments.options()));
            }
        }
        return Optional.empty();
    }

    /** Returns the commands that start with the given words, if the words name a group such as {@code service}. */
    public List<CommandEntry> group(List<String> words, Role role) {
        String prefix = String.join(" ", normalize(words)) + " ";
        return visibleTo(role).stream()
                .filter(entry -> entry.names().stream().anyMatch(name -> name.startsWith(prefix)))
                .toList();
    }

    /** Returns the command words that may follow the given words, for completion. */
    public Set<String> nextWords(List<String> words, Role role) {
        List<String> leading = normalize(words);
        Set<String> nextWords = new TreeSet<>();
        for (CommandEntry entry : visibleTo(role)) {
            // Aliases are not offered as completions.
            List<String> nameWords = Arrays.asList(entry.name().split(" "));
            if (nameWords.size() > leading.size()
                    && nameWords.subList(0, leading.size()).equals(leading)) {
                nextWords.add(nameWords.get(leading.size()));
            }
        }
        return nextWords;
    }

    /** Builds the error for an unknown command, with a hint or a spelling suggestion. */
    public SkepException unknownCommandError(List<String> words, Role role) {
        List<String> typed = normalize(words);
        boolean isGroup = !nextWords(typed.subList(0, 1), role).isEmpty();
        String command = String.join(" ", typed.subList(0, Math.min(typed.size(), isGroup ? 2 : 1)));
        String hint = DockerCommandHints.hint(command)
                .or(() -> (isGroup ? nearestInGroup(typed, role) : nearest(typed, role))
                        .map(nearest -> "did you mean '" + nearest + "'?"))
                .orElse(isGroup ? "see 'help " + typed.get(0) + "'" : "see 'help'");
        return SkepException.user("COMMAND_UNKNOWN", "unknown command: " + abbreviate(command), hint);
    }

    private Optional<String> nearestInGroup(List<String> typed, Role role) {
        Optional<String> subcommand = typed.size() < 2
                ? Optional.empty()
                : Suggestions.nearest(typed.get(1), nextWords(typed.subList(0, 1), role));
        return subcommand.map(word -> typed.get(0) + " " + word);
    }

    private Optional<String> nearest(List<String> typed, Role role) {
        List<String> names = new ArrayList<>(nextWords(List.of(), role));
        byName.forEach((name, entry) -> {
            // Any single character is near to an alias such as "?".
            if (role.includes(entry.role()) && name.length() > 1) {
                names.add(name);
            }
        });
        return Suggestions.nearest(String.join(" ", typed.subList(0, Math.min(typed.size(), 2))), names)
                .or(() -> Suggestions.nearest(typed.get(0), names));
    }

    private static String abbreviate(String text) {
        return text.length() <= 60 ? text : text.substring(0, 57) + "...";
    }

    /**
     * A command found on a command line.
     *
     * @param wordCount the number of words consumed, including ignored words and options
     * @param options Compose's global options, which precede the subcommand, as in {@code compose -f site.yaml up}
     */
    public record Match(CommandEntry entry, int wordCount, List<String> options) {

        /** Returns the arguments to pass to the command. */
        public List<String> arguments(List<String> line) {
            return Stream.concat(options.stream(), line.subList(wordCount, line.size()).stream())
                    .toList();
        }
    }
}
