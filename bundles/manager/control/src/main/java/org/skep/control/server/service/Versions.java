package org.skep.control.server.service;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The inputs of a three-way merge: a value, and two values that derive from it. */
record Versions<T>(T base, T target, T current) {
    /** @param conflict combines the values if both have changed, in different ways */
    T merge(Function<Versions<T>, T> conflict) {
        if (Objects.equals(base, current) || Objects.equals(target, current)) {
            return target;
        }
        return Objects.equals(base, target) ? current : conflict.apply(this);
    }

    <R> Versions<R> map(Function<T, R> part) {
        return new Versions<>(part.apply(base), part.apply(target), part.apply(current));
    }

    Stream<T> stream() {
        return Stream.of(base, target, current);
    }

    /** Merges the elements that have the same key. Several elements of one list with the same key are one value. */
    static <E> List<E> mergeLists(
            Versions<List<E>> lists, Function<E, Object> key, boolean targetWins, Function<Versions<E>, E> conflict) {
        Versions<Map<Object, List<E>>> groups = lists.map(list -> list.stream().collect(Collectors.groupingBy(key)));
        Function<Versions<List<E>>, List<E>> mergeGroup = group -> {
            if (group.stream().allMatch(elements -> elements.size() == 1)) {
                return List.of(conflict.apply(group.map(elements -> elements.get(0))));
            }
            return targetWins ? group.target() : group.current();
        };
        return Stream.concat(lists.target().stream(), lists.current().stream())
                .map(key)
                .distinct()
                .flatMap(one -> groups.map(group -> group.getOrDefault(one, List.of())).merge(mergeGroup).stream())
                .toList();
    }
}
