package org.skep.store.internal;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.skep.api.swarm.Indexed;
import org.skep.protocol.Task;
import org.skep.store.Position;
import org.skep.store.Table;
import org.skep.store.TableIndex;

/**
 * The objects of one kind, indexed by ID and by name. The indexes are persistent trees, so a change copies only one
 * path.
 */
class ObjectTable<T extends Message> implements Table<T> {

    /** Ends the name in a key of the name index. It sorts before any character of a name. */
    private static final char NAME_TERMINATOR = '\0';

    private final KindDescriptor<T> descriptor;
    private final TreePMap<String, T> byId;
    /**
     * Maps a name key to the object's ID. The key is the lower-case name, {@link #NAME_TERMINATOR} and the ID, because
     * some kinds allow duplicate names.
     */
    private final TreePMap<String, String> byName;

    private final TableHistory history;

    ObjectTable(KindDescriptor<T> descriptor) {
        this(descriptor, TreePMap.empty(), TreePMap.empty(), TableHistory.NONE);
    }

    ObjectTable(
            KindDescriptor<T> descriptor,
            TreePMap<String, T> byId,
            TreePMap<String, String> byName,
            TableHistory history) {
        this.history = history;
        this.descriptor = descriptor;
        this.byId = byId;
        this.byName = byName;
    }

    final KindDescriptor<T> descriptor() {
        return descriptor;
    }

    /** The table with the object added, or replaced. */
    ObjectTable<T> with(T object) {
        T before = byId.get(descriptor.id().apply(object));
        return new ObjectTable<>(
                descriptor, idIndexWith(object), updatedNameIndex(before, object), historyWith(object));
    }

    /** The table without the object. */
    ObjectTable<T> without(String id) {
        T before = byId.get(id);
        return before == null
                ? this
                : new ObjectTable<>(descriptor, byId.minus(id), updatedNameIndex(before, null), historyWith(before));
    }

    /** Returns the history after the object was created, changed or deleted. */
    final TableHistory historyWith(T object) {
        String name = object instanceof Task task
                ? task.getServiceId()
                : descriptor.name().apply(object);
        return history.after(new Position.Changed(descriptor.id().apply(object), name), size());
    }

    final Edit lastEdit() {
        return history.last();
    }

    final long readCount() {
        return history.readCount();
    }

    /** Counts the objects as read. */
    final <C extends Collection<T>> C read(C objects) {
        history.countReads(objects.size());
        return objects;
    }

    @Override
    public Indexed<T> by(TableIndex<T> index) {
        TreePMap<String, TreePSet<String>> idsByKey = history.index(this, index).idsByKey();
        return new Indexed<>(
                idsByKey.keySet(),
                key -> idsByKey.getOrDefault(key, TreePSet.empty()).stream().map(id -> get(id).orElseThrow()));
    }

    @Override
    public long weight(TableIndex<T> index) {
        return history.index(this, index).weight();
    }

    final TreePMap<String, T> idIndexWith(T object) {
        return byId.plus(descriptor.id().apply(object), object);
    }

    final TreePMap<String, T> idIndexWithout(String id) {
        return byId.minus(id);
    }

    /**
     * Returns the name index after a change. {@code before} is null for a new object, and {@code after} for a deleted
     * object.
     */
    final TreePMap<String, String> updatedNameIndex(T before, T after) {
        String oldKey = before == null ? "" : nameKey(before);
        String newKey = after == null ? "" : nameKey(after);
        if (oldKey.equals(newKey)) {
            return byName;
        }
        TreePMap<String, String> names = oldKey.isEmpty() ? byName : byName.minus(oldKey);
        return newKey.isEmpty() ? names : names.plus(newKey, descriptor.id().apply(after));
    }

    private String nameKey(T object) {
        String name = descriptor.name().apply(object);
        return name.isEmpty()
                ? ""
                : lower(name) + NAME_TERMINATOR + descriptor.id().apply(object);
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /** The object, or null. */
    final T find(String id) {
        return byId.get(id);
    }

    @Override
    public Optional<T> get(String id) {
        history.countReads(1);
        return Optional.ofNullable(byId.get(id));
    }

    @Override
    public Optional<T> named(String name) {
        String key = lower(name) + NAME_TERMINATOR;
        Map.Entry<String, String> entry = byName.ceilingEntry(key);
        return entry == null || !entry.getKey().startsWith(key) ? Optional.empty() : get(entry.getValue());
    }

    @Override
    public List<T> withIdPrefix(String prefix) {
        List<T> found = new ArrayList<>();
        for (Map.Entry<String, T> entry : byId.tailMap(prefix, true).entrySet()) {
            if (!entry.getKey().startsWith(prefix)) {
                break;
            }
            found.add(entry.getValue());
        }
        return read(Collections.unmodifiableList(found));
    }

    @Override
    public Collection<T> all() {
        return read(byId.values());
    }

    @Override
    public int size() {
        return byId.size();
    }
}
