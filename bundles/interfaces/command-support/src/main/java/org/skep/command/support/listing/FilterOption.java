package org.skep.command.support.listing;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.command.Recorded;
import org.skep.api.command.Validatable;
import org.skep.shell.model.OptionValues;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Mixin for the {@code --filter KEY=VALUE} flag of list commands. */
public final class FilterOption implements OptionValues, Validatable {

    @Recorded
    @Option(
            names = {"-f", "--filter"},
            paramLabel = "KEY=VALUE",
            description = "Filter the output by these conditions (repeatable)")
    private List<String> filters = List.of();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    private final Supplier<FilterKeys<?>> knownKeys;

    /** @param knownKeys the keys for validation and tab completion */
    public FilterOption(Supplier<FilterKeys<?>> knownKeys) {
        this.knownKeys = knownKeys;
    }

    /** For a command that declares its own filter flag, because the command uses {@code -f} for something else. */
    public FilterOption(List<String> filters, CommandSpec command) {
        this(FilterKeys::new);
        this.filters = filters;
        this.command = command;
    }

    @Override
    public List<String> valuesOf(String option) {
        return option.equals("--filter") ? knownKeys.get().candidates() : List.of();
    }

    /** Whether a filter with this key is set. */
    public boolean has(String key) {
        return filters.stream().anyMatch(filter -> filter.startsWith(key + "="));
    }

    /** Whether the filters with this key, if there are any, include the value. Ignores the case of the value. */
    public boolean allows(String key, String value) {
        List<String> values = filters.stream()
                .map(filter -> filter.split("=", 2))
                .filter(parts -> parts.length == 2 && parts[0].trim().equals(key))
                .map(parts -> parts[1].trim())
                .toList();
        return values.isEmpty() || values.stream().anyMatch(value::equalsIgnoreCase);
    }

    /** An item must match every key. If a key has several values, any of them may match. */
    public <T> Predicate<T> toPredicate(FilterKeys<T> keys) {
        try {
            return keys.matching(filters);
        } catch (IllegalArgumentException | TypeConversionException | SkepException e) {
            throw new ParameterException(command.commandLine(), e.getMessage());
        }
    }

    @Override
    public void validate() {
        toPredicate(knownKeys.get());
    }
}
