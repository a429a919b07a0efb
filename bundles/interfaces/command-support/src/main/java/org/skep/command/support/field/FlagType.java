package org.skep.command.support.field;

import com.google.protobuf.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.command.support.value.KeyValue;
import org.skep.command.support.value.NumberParser;
import org.skep.command.support.value.ValueErrors;
import org.skep.docker.json.Tree;
import org.skep.protocol.Times;
import org.skep.protocol.value.ByteSize;
import org.skep.protocol.value.Cpus;
import org.skep.protocol.value.GoDuration;
import org.skep.protocol.value.ShellWords;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses, formats and completes one type of flag value.
 *
 * @param label the placeholder in help, such as {@code DURATION}; empty for boolean flags
 * @param candidates supplies completion candidates
 * @param text formats a value for display
 * @param changes describes a change of the value for {@code service history}
 */
record FlagType<T>(
        String label,
        Function<String, T> parser,
        Function<FlagCandidates, Iterable<String>> candidates,
        Function<T, String> text,
        ChangeFormatter<T> changes) {

    static final FlagType<String> TEXT = text("TEXT");
    static final FlagType<String> NAME = text("NAME");
    static final FlagType<String> KEY = text("KEY");
    static final FlagType<Boolean> BOOLEAN =
            of("", Boolean::valueOf).withChangeFormatter(ChangeFormatter.forValue(String::valueOf, "false"));

    /** A boolean for which unset and false have different meanings. */
    static final FlagType<Boolean> OPTIONAL_BOOLEAN = of("", Boolean::valueOf);

    static final FlagType<Long> TASK_COUNT = of("N", NumberParser::tasks);
    static final FlagType<Long> BYTES = of("BYTES", ByteSize::parse).withFormatter(ByteSize::print);
    static final FlagType<Long> CPUS = of("DECIMAL", Cpus::parseNano).withFormatter(Cpus::print);
    static final FlagType<KeyValue> LABEL = of("KEY=VALUE", KeyValue::parse);
    static final FlagType<List<String>> COMMAND =
            of("COMMAND", ShellWords::split).withFormatter(words -> String.join(" ", words));
    static final FlagType<Map<String, String>> LABELS = map(label -> label.getKey() + "=" + label.getValue());
    static final FlagType<Duration> DURATION = of("DURATION", text -> Times.duration(GoDuration.parse(text)))
            .withFormatter(duration -> GoDuration.print(Times.duration(duration)));

    static <T> FlagType<T> of(String label, Function<String, T> parser) {
        return new FlagType<>(
                label,
                text -> ValueErrors.parse(parser, text),
                available -> List.of(),
                String::valueOf,
                ChangeFormatter.forValue(String::valueOf, "unset"));
    }

    static FlagType<String> text(String label) {
        return of(label, Function.identity());
    }

    /** Creates a type for the constants of an enum, written in lower case with dashes. */
    static <E extends Enum<E>> FlagType<E> oneOf(String label, Class<E> type, Set<E> excluded) {
        Map<String, E> constantsByName = Arrays.stream(type.getEnumConstants())
                .filter(constant -> !excluded.contains(constant))
                .collect(Collectors.toMap(Tree::word, Function.identity(), (a, b) -> a, LinkedHashMap::new));
        Function<String, E> parser = text -> {
            E constant = constantsByName.get(text);
            if (constant == null) {
                throw new TypeConversionException("'" + ValueErrors.printable(text) + "' is not one of "
                        + String.join(", ", constantsByName.keySet()));
            }
            return constant;
        };
        return of(label, parser).withFormatter(Tree::word).withCandidates(available -> constantsByName.keySet());
    }

    /** Creates a type for values that are formatted but never parsed from a flag. */
    static <T> FlagType<T> unparsed() {
        return of("", text -> {
            throw new UnsupportedOperationException("no flag has this type");
        });
    }

    /** Creates a type for string maps, such as labels. */
    static FlagType<Map<String, String>> map(Function<Map.Entry<String, String>, String> formatter) {
        return FlagType.<Map<String, String>>unparsed()
                .withChangeFormatter(
                        ChangeFormatter.forList(map -> List.copyOf(map.entrySet()), Map.Entry::getKey, formatter));
    }

    /** Returns the type for lists of this type. */
    FlagType<List<T>> list() {
        return list(text);
    }

    /** Returns the type for lists of this type. Change descriptions show only the elements' names. */
    FlagType<List<T>> list(Function<T, String> name) {
        return FlagType.<List<T>>unparsed()
                .withFormatter(values -> values.stream().map(text).collect(Collectors.joining(" ")))
                .withChangeFormatter(ChangeFormatter.forList(Function.identity(), name, name));
    }

    FlagType<T> withFormatter(Function<T, String> text) {
        return new FlagType<>(label, parser, candidates, text, ChangeFormatter.forValue(text, "unset"));
    }

    FlagType<T> withChangeFormatter(ChangeFormatter<T> changes) {
        return new FlagType<>(label, parser, candidates, text, changes);
    }

    FlagType<T> withCandidates(Function<FlagCandidates, Iterable<String>> candidates) {
        return new FlagType<>(label, parser, candidates, text, changes);
    }
}
