package org.skep.command.support.listing;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.api.text.Search;
import org.skep.command.support.value.ValueErrors;

/** The keys that a listing can be filtered by. */
public final class FilterKeys<T> {

    /**
     * A filter key. If {@code allowedValues} is empty, any value is allowed. With {@code requireAll}, an item must
     * match every value given for the key instead of any.
     */
    private record Key<T>(List<String> allowedValues, boolean requireAll, Function<String, Predicate<T>> matching) {

        Key(List<String> allowedValues, boolean requireAll, BiPredicate<T, String> matches) {
            this(allowedValues, requireAll, value -> item -> matches.test(item, value));
        }
    }

    private final Map<String, Key<T>> keys = new LinkedHashMap<>();

    /** Adds a key that accepts any value. */
    public FilterKeys<T> key(String name, BiPredicate<T, String> matches) {
        keys.put(name, new Key<>(List.of(), false, matches));
        return this;
    }

    /** Adds a key whose values are parsed once. The parser rejects invalid values. */
    public FilterKeys<T> parsed(String name, Function<String, Predicate<T>> matching) {
        keys.put(name, new Key<>(List.of(), false, matching));
        return this;
    }

    /** Adds a key whose values match by prefix. */
    public FilterKeys<T> prefix(String name, Function<T, String> field) {
        return key(name, (item, value) -> field.apply(item).startsWith(value));
    }

    /** Adds a key whose values are regular expressions, as Docker has for network and volume names. */
    public FilterKeys<T> search(String name, Function<T, String> field) {
        return parsed(name, value -> {
            Search search = Search.of(value);
            return item -> search.finds(field.apply(item));
        });
    }

    /** Adds a key with a fixed set of case-insensitive values. */
    public FilterKeys<T> oneOf(String name, List<String> allowedValues, BiPredicate<T, String> matches) {
        keys.put(name, new Key<>(allowedValues, false, (item, value) -> matches.test(item, lower(value))));
        return this;
    }

    /** Adds a boolean key. As in Docker, it also accepts 1 and 0. */
    public FilterKeys<T> flag(String name, BiPredicate<T, Boolean> matches) {
        return oneOf(
                name,
                List.of("true", "false", "1", "0"),
                (item, value) -> matches.test(item, value.equals("true") || value.equals("1")));
    }

    /** Adds a key that takes a label as {@code NAME} or {@code NAME=VALUE}. All given labels must match. */
    public FilterKeys<T> label(String name, Function<T, Map<String, String>> labels) {
        keys.put(name, new Key<>(List.of(), true, (item, required) -> hasLabel(labels.apply(item), required)));
        return this;
    }

    /** Like {@link #label}, but none of the given labels may match. */
    public FilterKeys<T> noLabel(String name, Function<T, Map<String, String>> labels) {
        keys.put(name, new Key<>(List.of(), true, (item, excluded) -> !hasLabel(labels.apply(item), excluded)));
        return this;
    }

    /** Returns each key, with each of its values if the key has fixed values. */
    List<String> candidates() {
        return keys.entrySet().stream()
                .flatMap(key -> key.getValue().allowedValues().isEmpty()
                        ? Stream.of(key.getKey() + "=")
                        : key.getValue().allowedValues().stream().map(value -> key.getKey() + "=" + value))
                .toList();
    }

    private static String lower(String value) {
        return value.toLowerCase(Locale.ROOT);
    }

    private static boolean hasLabel(Map<String, String> labels, String filter) {
        int equals = filter.indexOf('=');
        String value = labels.get(equals < 0 ? filter : filter.substring(0, equals));
        return value != null && (equals < 0 || value.equals(filter.substring(equals + 1)));
    }

    /** @throws IllegalArgumentException with a message for the user if a filter is invalid */
    Predicate<T> matching(List<String> filters) {
        Map<String, List<Predicate<T>>> predicatesByKey = new LinkedHashMap<>();
        for (String filter : filters) {
            int equals = filter.indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException(
                        "'" + ValueErrors.printable(filter) + "' is not a valid filter: use KEY=VALUE");
            }
            String name = filter.substring(0, equals).trim();
            String value = filter.substring(equals + 1).trim();
            Key<T> key = keys.get(name);
            if (key == null) {
                throw new IllegalArgumentException("'" + ValueErrors.printable(name)
                        + "' is not a valid filter key: use " + String.join(", ", keys.keySet()));
            }
            if (!key.allowedValues.isEmpty() && !key.allowedValues.contains(lower(value))) {
                throw new IllegalArgumentException(
                        "'" + ValueErrors.printable(value) + "' is not a valid value for filter " + name + ": use "
                                + String.join(", ", key.allowedValues));
            }
            predicatesByKey.computeIfAbsent(name, n -> new ArrayList<>()).add(key.matching.apply(value));
        }
        return item -> predicatesByKey.entrySet().stream().allMatch(entry -> {
            Predicate<Predicate<T>> matchesItem = matches -> matches.test(item);
            return keys.get(entry.getKey()).requireAll
                    ? entry.getValue().stream().allMatch(matchesItem)
                    : entry.getValue().stream().anyMatch(matchesItem);
        });
    }
}
