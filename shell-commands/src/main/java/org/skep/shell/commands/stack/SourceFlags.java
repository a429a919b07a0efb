package org.skep.shell.commands.stack;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.stack.StackSource;
import org.skep.command.support.service.WaitOptions;
import org.skep.daemon.DisabledBundles;
import org.skep.protocol.plugin.DisabledPlugin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The flags that the stack sources of plug-ins add to one instance of {@code stack deploy}. */
final class SourceFlags {

    /** Flags that affect only the waiting command, and not the source's deploys. */
    private static final Set<String> CLIENT_FLAGS = Set.of("--detach", "--wait", "--timeout", "--quiet", "--build");

    /** A source would repeat these flags in each later deploy. */
    private static final Set<String> UNSUPPORTED_FLAGS = Set.of("--dry-run", "--start-empty");

    private CommandSpec command;
    private List<StackSource> sources = List.of();
    private final List<StackSource> declared = new ArrayList<>();
    private List<DisabledPlugin> disabled = List.of();

    /** The names of the disabled plug-ins, by flag. */
    private final Map<String, String> disabledFlags = new TreeMap<>();

    /** Adds the flags to the command. Omits a source if one of the source's flags is in use. */
    void declare(CommandSpec command, List<StackSource> sources, List<DisabledPlugin> disabled) {
        this.disabled = disabled;
        declared.clear();
        this.command = command;
        this.sources = List.copyOf(sources);
        for (StackSource source : this.sources) {
            if (names(source).stream().noneMatch(command.optionsMap()::containsKey)) {
                source.flags().forEach(flag -> command.addOption(option(flag)));
                declared.add(source);
            }
        }
        disabledFlags.clear();
        for (DisabledPlugin plugin : disabled) {
            for (String flag : plugin.getDeployFlagsList()) {
                if (!command.optionsMap().containsKey(flag)) {
                    command.addOption(option(new StackSource.Flag(
                            flag, "VALUE", "Requires \"plugin enable " + plugin.getName() + "\"")));
                    disabledFlags.put(flag, plugin.getName());
                }
            }
        }
    }

    private static OptionSpec option(StackSource.Flag flag) {
        return OptionSpec.builder(flag.name())
                .type(String.class)
                .paramLabel(flag.valueName())
                // picocli uses the description as a format string.
                .description(flag.help().replace("%", "%%"))
                .build();
    }

    private static List<String> names(StackSource source) {
        return source.flags().stream().map(StackSource.Flag::name).toList();
    }

    boolean matches(List<StackSource> current, List<DisabledPlugin> currentlyDisabled) {
        return sources.equals(List.copyOf(current)) && disabled.equals(currentlyDisabled);
    }

    /** Passes the command to a source, if the user has set a flag of that source. */
    Optional<Outcome> deploy(String stack, String directory, WaitOptions wait, Session session)
            throws InterruptedException {
        Optional<Selection> selection = select(stack, directory, wait);
        return selection.isEmpty()
                ? Optional.empty()
                : Optional.of(selection.get().source().deploy(selection.get().request(), session));
    }

    record Selection(StackSource source, StackSource.Request request) {}

    /** Returns the source whose flags are set, and throws if these flags conflict with other arguments. */
    Optional<Selection> select(String stack, String directory, WaitOptions wait) {
        ParseResult parsed = command.commandLine().getParseResult();
        disabledFlags.forEach((flag, plugin) -> {
            if (parsed.hasMatchedOption(flag)) {
                throw DisabledBundles.error("cannot use " + flag, plugin);
            }
        });
        for (StackSource source : declared) {
            List<String> names = names(source);
            Map<String, String> values = new TreeMap<>();
            names.stream()
                    .filter(parsed::hasMatchedOption)
                    .forEach(name -> values.put(name, parsed.matchedOptionValue(name, "")));
            if (values.isEmpty()) {
                continue;
            }
            String selector = names.get(0);
            if (!values.containsKey(selector)) {
                throw usageError(values.keySet().iterator().next() + " requires " + selector);
            }
            if (!directory.isEmpty()) {
                throw usageError(selector + " cannot be combined with a directory or standard input");
            }
            List<String> flags = deployFlags(parsed, names);
            return Optional.of(new Selection(
                    source,
                    new StackSource.Request(stack, values, flags, wait.detach(), wait.quiet(), wait.timeout())));
        }
        return Optional.empty();
    }

    private List<String> deployFlags(ParseResult parsed, List<String> sourceFlags) {
        List<String> flags = new ArrayList<>();
        for (OptionSpec option : parsed.matchedOptionsSet()) {
            String name = option.longestName();
            if (UNSUPPORTED_FLAGS.contains(name)) {
                throw usageError(sourceFlags.get(0) + " cannot be combined with " + name);
            }
            if (!sourceFlags.contains(name) && !CLIENT_FLAGS.contains(name)) {
                Object value = option.getValue();
                (value instanceof Collection<?> values ? values : List.of(value))
                        .forEach(element -> flags.add(name + "=" + element));
            }
        }
        return flags;
    }

    private ParameterException usageError(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
