package org.skep.api.util;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The registered drivers of one type, by name. Thread-safe.
 *
 * <p>Version 0.5.0 and earlier accepted several bundles with one driver name, and used the bundle with the highest ID
 * after a restart. This table selects the same bundle, in any order of registration.
 */
public final class DriverTable<T> {

    private record Entry<T>(String name, long bundleId, T driver) {}

    private final List<Entry<T>> entries = new ArrayList<>();

    /** @param properties the service properties; a driver without {@code skep.driver} is ignored */
    public synchronized void add(T driver, Map<String, Object> properties) {
        Object name = properties.get("skep.driver");
        if (name != null) {
            long bundleId = (Long) properties.getOrDefault("service.bundleid", 0L);
            entries.add(new Entry<>(name.toString(), bundleId, driver));
        }
    }

    public synchronized void remove(T driver) {
        entries.removeIf(entry -> entry.driver() == driver);
    }

    public Optional<T> get(String name) {
        return byBundle(name).values().stream().findFirst();
    }

    /** Returns the drivers with this name by bundle ID, starting with the result of {@link #get}. */
    public synchronized NavigableMap<Long, T> byBundle(String name) {
        NavigableMap<Long, T> drivers = new TreeMap<>(Comparator.reverseOrder());
        entries.stream()
                .filter(entry -> entry.name().equals(name))
                .forEach(entry -> drivers.put(entry.bundleId(), entry.driver()));
        return drivers;
    }

    /** Returns the sorted names. */
    public synchronized List<String> names() {
        return entries.stream().map(Entry::name).distinct().sorted().toList();
    }
}
