package org.skep.compose.schema;

import com.google.protobuf.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.Times;
import org.skep.protocol.value.ByteSize;
import org.skep.protocol.value.Cpus;
import org.skep.protocol.value.GoDuration;
import org.skep.protocol.value.ValueException;

/**
 * Parses a scalar. The key determines the type, not YAML's rules: {@code 22:22} is a string and {@code 0440} is octal.
 *
 * @param parser converts the text, or throws an {@link IllegalArgumentException} with a message for the user
 * @param allowEmpty whether an empty string is a value; otherwise it counts as omitted, because unset variables expand
 *     to an empty string
 */
public record ScalarParser<T>(Function<String, T> parser, boolean allowEmpty) implements ValueParser<T> {

    public static final ScalarParser<String> STRING = new ScalarParser<>(Function.identity(), /* allowEmpty= */ true);
    public static final ScalarParser<Boolean> BOOLEAN = of(ScalarParser::parseBoolean);
    public static final ScalarParser<Duration> DURATION = of(text -> Times.duration(GoDuration.parse(text)));
    public static final ScalarParser<Long> SIZE = of(ByteSize::parse);
    public static final ScalarParser<Long> CPUS = of(Cpus::parseNano);

    public static <T> ScalarParser<T> of(Function<String, T> parser) {
        return new ScalarParser<>(parser, /* allowEmpty= */ false);
    }

    /** Returns a parser for an integer in the given inclusive range. */
    public static ScalarParser<Long> number(long min, long max) {
        return of(text -> {
            if (text.matches("-?\\d{1,18}")) {
                long number = Long.parseLong(text);
                if (number >= min && number <= max) {
                    return number;
                }
            }
            throw new ValueException(text, "a number", "use " + min + " to " + max);
        });
    }

    /** Returns a parser for the constants of an enum, written in lower case with dashes. */
    public static <E extends Enum<E>> ScalarParser<E> oneOf(Class<E> type) {
        return oneOf(type, Set.of());
    }

    public static <E extends Enum<E>> ScalarParser<E> oneOf(Class<E> type, Set<E> excluded) {
        Map<String, E> constantsByName = new LinkedHashMap<>();
        // Protobuf adds the constant UNRECOGNIZED to every generated enum.
        Arrays.stream(type.getEnumConstants())
                .filter(constant -> !constant.name().equals("UNRECOGNIZED") && !excluded.contains(constant))
                .forEach(constant -> constantsByName.put(
                        constant.name().toLowerCase(Locale.ROOT).replace('_', '-'), constant));
        return of(text -> {
            E constant = constantsByName.get(text);
            if (constant == null) {
                throw new IllegalArgumentException(
                        ProblemCollector.quote(text) + " is not one of " + String.join(", ", constantsByName.keySet()));
            }
            return constant;
        });
    }

    @Override
    public Optional<T> read(YamlNode node, ValuePath where) {
        if (!node.isPresent()) {
            return Optional.empty();
        }
        if (!(node instanceof Scalar scalar)) {
            where.error("expected a single value, not a " + (node instanceof YamlNode.Sequence ? "list" : "mapping"));
            return Optional.empty();
        }
        if (!allowEmpty && scalar.text().isBlank()) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    parser.apply(allowEmpty ? scalar.text() : scalar.text().strip()));
        } catch (IllegalArgumentException e) {
            String templateSuffix =
                    scalar.template().isEmpty() ? "" : ", from " + ProblemCollector.quote(scalar.template());
            where.error(e.getMessage() + templateSuffix);
            return Optional.empty();
        }
    }

    private static boolean parseBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "y", "1" -> true;
            case "false", "no", "off", "n", "0" -> false;
            default -> throw new ValueException(text, "a boolean", "use true or false");
        };
    }
}
