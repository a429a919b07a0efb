package org.skep.overview.snapshot;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state of the cluster at one point in time.
 *
 * @param sections the sections by name, such as {@code tasks}; each maps keys to values
 */
public record ClusterSnapshot(Map<String, Map<String, Object>> sections) {

    public static final ClusterSnapshot EMPTY = new ClusterSnapshot(Map.of());

    public ClusterSnapshot {
        sections = Map.copyOf(sections);
    }

    public Map<String, Object> section(String name) {
        return sections.getOrDefault(name, Map.of());
    }

    public SnapshotObject swarm() {
        return SnapshotObject.of("", section("swarm"));
    }

    /** Returns the objects of a section, such as {@code nodes}, sorted by name. */
    public List<SnapshotObject> objects(String section) {
        return section(section).entrySet().stream()
                .map(entry -> SnapshotObject.of(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparing((SnapshotObject object) -> object.text("name"))
                        .thenComparing(SnapshotObject::id))
                .toList();
    }

    /** Returns a copy in which one section is added or replaced. */
    public ClusterSnapshot with(String name, Map<String, Object> values) {
        Map<String, Map<String, Object>> copy = new HashMap<>(sections);
        copy.put(name, values);
        return new ClusterSnapshot(copy);
    }

    /**
     * Returns the difference from an earlier snapshot: new and changed values under {@code set}, and removed keys under
     * {@code gone}. The result is empty if nothing changed.
     */
    public Map<String, Object> deltaSince(ClusterSnapshot previous) {
        Map<String, Object> set = new TreeMap<>();
        Map<String, Object> gone = new TreeMap<>();
        sections.forEach((name, values) -> {
            Map<String, Object> previousValues = previous.section(name);
            if (values == previousValues) {
                return;
            }
            Map<String, Object> changedValues = new HashMap<>();
            values.forEach((key, value) -> {
                if (!value.equals(previousValues.get(key))) {
                    changedValues.put(key, value);
                }
            });
            List<String> removedKeys = previousValues.keySet().stream()
                    .filter(key -> !values.containsKey(key))
                    .toList();
            if (!changedValues.isEmpty()) {
                set.put(name, changedValues);
            }
            if (!removedKeys.isEmpty()) {
                gone.put(name, removedKeys);
            }
        });
        Map<String, Object> delta = new TreeMap<>();
        if (!set.isEmpty()) {
            delta.put("set", set);
        }
        if (!gone.isEmpty()) {
            delta.put("gone", gone);
        }
        return delta;
    }
}
