package org.skep.simulation.release;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** A state of the stack, or the files of a deploy. */
record Facts(Map<Key, String> values) {
    static final Facts NONE = new Facts(Map.of());

    String get(Key key) {
        return values.getOrDefault(key, "");
    }

    boolean has(Key key) {
        return values.containsKey(key);
    }

    Facts with(Key key, String value) {
        Map<Key, String> changed = new TreeMap<>(values);
        changed.compute(key, (same, old) -> value.isEmpty() ? null : value);
        return new Facts(changed);
    }

    Facts with(Collection<Key> keys, Facts source) {
        Facts changed = this;
        for (Key key : keys) {
            changed = changed.with(key, source.get(key));
        }
        return changed;
    }

    /** Also sets the facts that commands derive from the name of the image. A rollback treats each fact separately. */
    Facts withImage(String image) {
        return with(Key.IMAGE, image)
                .with(Key.TOKEN, image.contains("token") ? "yes" : "")
                .with(Key.STEP, image.contains("step") ? String.valueOf(!image.startsWith("bad")) : "");
    }

    boolean agrees(Collection<Key> keys, Facts other) {
        return with(keys, other).equals(this);
    }

    @Override
    public String toString() {
        return values.toString();
    }
}
