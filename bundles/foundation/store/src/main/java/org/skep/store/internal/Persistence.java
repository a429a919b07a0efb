package org.skep.store.internal;

import java.io.Closeable;
import java.util.Collection;
import org.skep.store.Change;

/**
 * Persists the applied state across restarts. It may lag behind the Raft log, but always returns the exact state at one
 * index.
 */
public interface Persistence extends Closeable {

    /** Returns an implementation that stores nothing. */
    static Persistence none() {
        return new NoPersistence();
    }

    /** Returns the persisted state, or the empty state if it is missing or corrupt. */
    StoreState load();

    /** Returns the index of the persisted state without reading the objects; 0 if the state is missing or corrupt. */
    default long index() {
        return 0;
    }

    /** Schedules a write of the changes. Does no I/O on the calling thread. */
    void changed(StoreState state, Collection<Change> changes);

    /** Schedules a write that replaces the whole persisted state. */
    void replaced(StoreState state);

    /** Writes pending changes and releases the file. */
    @Override
    void close();

    /** Stores nothing. */
    final class NoPersistence implements Persistence {

        private NoPersistence() {}

        @Override
        public StoreState load() {
            return StoreState.EMPTY;
        }

        @Override
        public void changed(StoreState state, Collection<Change> changes) {}

        @Override
        public void replaced(StoreState state) {}

        @Override
        public void close() {}
    }
}
