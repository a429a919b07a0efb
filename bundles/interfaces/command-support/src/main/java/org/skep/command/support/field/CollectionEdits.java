package org.skep.command.support.field;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.skep.command.support.value.KeyValue;

/** Adds and removes elements in the lists and maps behind repeatable flags. */
final class CollectionEdits {

    private CollectionEdits() {}

    /** Appends the elements that are not yet present. */
    static <T> List<T> with(List<T> items, List<T> added) {
        List<T> all = new ArrayList<>(items);
        added.stream().filter(new HashSet<>(items)::add).forEach(all::add);
        return all;
    }

    static <T> List<T> without(List<T> items, List<T> removed) {
        return without(items, Function.identity(), removed);
    }

    /** Removes the items that have one of the keys. */
    static <T, K> List<T> without(List<T> items, Function<? super T, K> key, List<K> keys) {
        Set<K> unwanted = new HashSet<>(keys);
        return items.stream()
                .filter(item -> !unwanted.contains(key.apply(item)))
                .toList();
    }

    /** Appends the added items, and removes existing items that have the same key. */
    static <T, K> List<T> replacing(List<T> items, Function<? super T, K> key, List<T> added) {
        List<K> keys = added.stream().<K>map(key::apply).toList();
        List<T> all = new ArrayList<>(without(items, key, keys));
        all.addAll(added);
        return all;
    }

    static Map<String, String> with(Map<String, String> map, List<KeyValue> added) {
        Map<String, String> all = new TreeMap<>(map);
        all.putAll(KeyValue.toMap(added));
        return all;
    }

    static Map<String, String> without(Map<String, String> map, List<String> keys) {
        Map<String, String> all = new TreeMap<>(map);
        all.keySet().removeAll(keys);
        return all;
    }
}
