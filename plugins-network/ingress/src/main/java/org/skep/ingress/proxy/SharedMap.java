package org.skep.ingress.proxy;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The union of the entries of several owners. An entry exists until its last owner drops the key. Owners of the same key
 * must agree on the value. Only {@link #entries} is thread-safe.
 */
final class SharedMap<V> {

    private final Map<String, V> entries = new ConcurrentSkipListMap<>();
    private final Map<String, Set<String>> keysByOwner = new HashMap<>();
    private final Map<String, Integer> ownerCounts = new HashMap<>();
    private final Set<String> changedKeys = new TreeSet<>();

    /** Replaces all entries of the owner. */
    void replace(String owner, Map<String, V> owned) {
        owned.forEach((key, value) -> {
            ownerCounts.merge(key, 1, Integer::sum);
            if (!value.equals(entries.put(key, value))) {
                changedKeys.add(key);
            }
        });
        for (String key : keysByOwner.getOrDefault(owner, Set.of())) {
            if (ownerCounts.merge(key, -1, Integer::sum) == 0) {
                ownerCounts.remove(key);
                entries.remove(key);
                changedKeys.add(key);
            }
        }
        keysByOwner.compute(owner, (any, old) -> owned.isEmpty() ? null : Set.copyOf(owned.keySet()));
    }

    /** Returns a view that is sorted by key. */
    Map<String, V> entries() {
        return Collections.unmodifiableMap(entries);
    }

    /** Returns the keys that were added, changed or removed since {@link #clearChanges}. */
    Set<String> changedKeys() {
        return Collections.unmodifiableSet(changedKeys);
    }

    /** Returns the entries of the {@link #changedKeys} that exist. */
    Map<String, V> changedEntries() {
        Map<String, V> changed = new TreeMap<>();
        changedKeys.stream().filter(entries::containsKey).forEach(key -> changed.put(key, entries.get(key)));
        return changed;
    }

    /** Returns the {@link #changedKeys} that have no entry. */
    List<String> removedKeys() {
        return changedKeys.stream().filter(key -> !entries.containsKey(key)).toList();
    }

    /** Adds all keys of this map, and the keys of an outdated copy, to the {@link #changedKeys}. */
    void markAllChanged(Set<String> keysOfCopy) {
        changedKeys.addAll(entries.keySet());
        changedKeys.addAll(keysOfCopy);
    }

    void clearChanges() {
        changedKeys.clear();
    }
}
