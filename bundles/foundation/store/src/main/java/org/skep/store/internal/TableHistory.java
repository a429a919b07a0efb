package org.skep.store.internal;

import com.google.protobuf.Message;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.skep.store.Position;
import org.skep.store.TableIndex;

/**
 * The recent changes of a table, and the data that all versions of the table share. Thread-safe.
 *
 * @param indexes the last computed content of each index, by identity and ID prefix. The keys are weak, so that an
 *     index does not keep the classes of its bundle in memory.
 * @param reads the number of objects that were read
 */
record TableHistory(Edit last, Map<Object, Map<String, IndexState>> indexes, LongAdder reads) {

    /** The history of the empty tables, which all stores share. */
    static final TableHistory NONE = new TableHistory(Edit.NONE, null, null);

    TableHistory after(Position.Changed changed, int tableSize) {
        Edit next = last.next(changed, tableSize);
        return isNone()
                ? new TableHistory(next, Collections.synchronizedMap(new WeakHashMap<>()), new LongAdder())
                : new TableHistory(next, indexes, reads);
    }

    /** Holds no lock while the keys are computed, because that code may belong to a plug-in. */
    <T extends Message> IndexState index(ObjectTable<T> table, TableIndex<T> index) {
        if (isNone()) {
            return IndexState.EMPTY;
        }
        Map<String, IndexState> states = indexes.computeIfAbsent(index.identity(), first -> new ConcurrentHashMap<>());
        IndexState state = states.getOrDefault(index.idPrefix(), IndexState.EMPTY);
        if (state.edit() != last) {
            state = state.updatedTo(table, index);
            states.put(index.idPrefix(), state);
        }
        return state;
    }

    void countReads(int objects) {
        if (!isNone()) {
            reads.add(objects);
        }
    }

    long readCount() {
        return isNone() ? 0 : reads.sum();
    }

    private boolean isNone() {
        return last == Edit.NONE;
    }
}
