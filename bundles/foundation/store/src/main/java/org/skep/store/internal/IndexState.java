package org.skep.store.internal;

import com.google.protobuf.Message;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.skep.store.Position;
import org.skep.store.TableIndex;

/**
 * The content of a {@link TableIndex} after one change of a table. Immutable, and refers to objects only by ID.
 *
 * @param entries the objects that have keys, by ID
 */
record IndexState(
        Edit edit, TreePMap<String, Entry> entries, TreePMap<String, TreePSet<String>> idsByKey, long weight) {

    static final IndexState EMPTY = new IndexState(Edit.NONE, TreePMap.empty(), TreePMap.empty(), 0);

    record Entry(List<String> keys, long weight) {}

    /** Returns the content for a table that may be newer or older than this state. */
    <T extends Message> IndexState updatedTo(ObjectTable<T> table, TableIndex<T> index) {
        Optional<Set<Position.Changed>> changes = table.lastEdit().differences(edit);
        IndexState state = changes.isPresent() ? this : EMPTY;
        List<String> ids = changes.map(changed -> changed.stream().map(Position.Changed::id))
                .orElseGet(() -> table.withIdPrefix(index.idPrefix()).stream()
                        .map(table.descriptor().id()))
                .filter(id -> id.startsWith(index.idPrefix()))
                .toList();
        for (String id : ids) {
            state = state.with(
                    id,
                    table.get(id)
                            .map(object -> new Entry(
                                    index.keys().apply(object).distinct().toList(),
                                    index.weight().applyAsLong(object)))
                            .filter(entry -> !entry.keys().isEmpty()));
        }
        return new IndexState(table.lastEdit(), state.entries, state.idsByKey, state.weight);
    }

    private IndexState with(String id, Optional<Entry> changed) {
        Entry none = new Entry(List.of(), 0);
        Entry before = entries.getOrDefault(id, none);
        Entry after = changed.orElse(none);
        if (before.equals(after)) {
            return this;
        }
        TreePMap<String, TreePSet<String>> ids = idsByKey;
        for (String key : before.keys()) {
            TreePSet<String> remaining = ids.get(key).minus(id);
            ids = remaining.isEmpty() ? ids.minus(key) : ids.plus(key, remaining);
        }
        for (String key : after.keys()) {
            ids = ids.plus(key, ids.getOrDefault(key, TreePSet.empty()).plus(id));
        }
        return new IndexState(
                edit,
                changed.isPresent() ? entries.plus(id, after) : entries.minus(id),
                ids,
                weight - before.weight() + after.weight());
    }
}
