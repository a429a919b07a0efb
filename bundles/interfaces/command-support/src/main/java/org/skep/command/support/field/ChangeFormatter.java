package org.skep.command.support.field;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.runtime.SwarmImageName;

/** Describes a change to a setting in terms of the flags of {@code service update}. */
interface ChangeFormatter<T> {

    /**
     * Describes the differences, or returns an empty list if there are none.
     *
     * @param flag the flag name without dashes
     */
    List<String> between(String flag, Optional<T> before, Optional<T> after);

    /**
     * Creates a formatter for a single value.
     *
     * @param absentText the text for a missing value
     */
    static <T> ChangeFormatter<T> forValue(Function<T, String> text, String absentText) {
        return (flag, before, after) -> {
            String old = before.map(text).orElse(absentText);
            String current = after.map(text).orElse(absentText);
            return old.equals(current) ? List.of() : List.of(flag + " " + old + " -> " + current);
        };
    }

    /** Shows only the repository and the tags of two versions of a stored image, so that both fit in a table. */
    static ChangeFormatter<String> forImage() {
        return (flag, before, after) -> before.flatMap(SwarmImageName::of)
                .flatMap(old -> after.flatMap(SwarmImageName::of)
                        .filter(current -> current.repository().equals(old.repository())
                                && !current.tag().equals(old.tag())
                                && !current.tag().isEmpty()
                                && !old.tag().isEmpty())
                        .map(current ->
                                List.of(flag + " " + old.repository() + ":" + old.tag() + " -> " + current.tag())))
                .orElseGet(() -> ChangeFormatter.<String>forValue(String::valueOf, "unset")
                        .between(flag, before, after));
    }

    /**
     * Creates a formatter that lists added and removed elements.
     *
     * @param key identifies an element
     * @param text formats an element; must omit secret values
     */
    static <T, E> ChangeFormatter<T> forList(
            Function<T, List<E>> elements, Function<E, String> key, Function<E, String> text) {
        return (flag, before, after) -> {
            Map<String, E> old = byKey(before.map(elements), key);
            Map<String, E> current = byKey(after.map(elements), key);
            List<String> changes = new ArrayList<>();
            old.keySet().stream()
                    .filter(name -> !current.containsKey(name))
                    .forEach(name -> changes.add(flag + "-rm " + name));
            current.forEach((name, element) -> {
                if (!element.equals(old.get(name))) {
                    changes.add(flag + "-add " + text.apply(element));
                }
            });
            return changes;
        };
    }

    private static <E> Map<String, E> byKey(Optional<List<E>> elements, Function<E, String> key) {
        return elements.orElse(List.of()).stream()
                .collect(Collectors.toMap(key, Function.identity(), (first, duplicate) -> first, TreeMap::new));
    }
}
