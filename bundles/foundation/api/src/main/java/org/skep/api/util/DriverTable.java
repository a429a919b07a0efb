package org.skep.api.util;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The registered drivers of one type, by name. Thread-safe.
 *
 * <p>If several bundles register one name, the table returns none of their drivers, because each may have the data.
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

    public synchronized Optional<T> get(String name) {
        List<Entry<T>> named =
                entries.stream().filter(entry -> entry.name().equals(name)).toList();
        return named.stream().map(Entry::bundleId).distinct().count() == 1
                ? Optional.of(named.getLast().driver())
                : Optional.empty();
    }

    /** Returns the sorted names of the drivers that {@link #get} returns. */
    public synchronized List<String> names() {
        return entries.stream()
                .map(Entry::name)
                .distinct()
                .filter(name -> get(name).isPresent())
                .sorted()
                .toList();
    }
}
