package org.skep.command.support.field;

import java.util.List;
import java.util.Optional;
import org.skep.command.support.flag.UnsupportedFlags;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The flags that were set on the command line. */
public final class ParsedFlags {

    private final CommandSpec command;
    private final ParseResult parsed;

    /** One of the values of a repeatable flag. */
    record Element<T>(T value) {}

    public ParsedFlags(CommandSpec command) {
        this.command = command;
        parsed = command.commandLine().getParseResult();
    }

    public boolean has(String name) {
        return matched(name).isPresent();
    }

    <T> Optional<T> value(String name) {
        return matched(name).map(option -> option.<T>getValue());
    }

    <T> List<T> values(String name) {
        return matched(name).map(option -> option.<List<Element<T>>>getValue()).orElse(List.of()).stream()
                .map(Element::value)
                .toList();
    }

    /** Creates a usage error. */
    public ParameterException usageError(String message) {
        return new ParameterException(command.commandLine(), message);
    }

    /** Throws if one of these unsupported flags is set. */
    void rejectUnsupported(String... unsupported) {
        UnsupportedFlags.reject(command, unsupported);
    }

    private Optional<OptionSpec> matched(String name) {
        // Use the map, because picocli's findOption() does a linear search.
        OptionSpec option = command.optionsMap().get(name);
        return option != null && parsed.hasMatchedOption(option) ? Optional.of(option) : Optional.empty();
    }
}
