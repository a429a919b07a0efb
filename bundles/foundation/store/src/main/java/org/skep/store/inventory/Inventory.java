package org.skep.store.inventory;

import com.google.protobuf.Message;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.store.ObjectChange;
import org.skep.store.StoredLog;
import org.skep.store.View;
import org.skep.store.internal.Persistence;
import org.skep.store.internal.ReplicatedStore;
import org.skep.store.internal.StoreState;
import org.skep.store.internal.TaskInterner;

/**
 * State export and import: converts a view to one create change per object, and back. Used for copies outside the Raft
 * log, such as backups.
 */
public final class Inventory {

    private Inventory() {}

    /** @param view a view from a {@code Store} */
    public static Stream<ObjectChange> of(View view) {
        return ((StoreState) view).createChanges();
    }

    /**
     * Returns an equal change that uses less memory: if the change holds a task, the task shares its spec and other
     * common parts with other tasks.
     */
    public static ObjectChange compact(ObjectChange createChange) {
        return TaskInterner.intern(createChange);
    }

    /** Returns when an object of the view was last created or updated. */
    public static Instant lastChange(View view) {
        return ((StoreState) view).lastChange();
    }

    /** Returns the state at the end of the log. */
    public static View replay(StoredLog log) throws IOException {
        ReplicatedStore store = ReplicatedStore.create(Persistence.none(), Clock.systemUTC());
        try {
            log.replay(store);
            return store.view();
        } finally {
            store.close();
        }
    }

    /** @throws IllegalArgumentException if an object has a kind that this version does not support */
    public static View view(Iterable<ObjectChange> createChanges) {
        return StoreState.of(createChanges);
    }

    public static Message object(ObjectChange createChange) {
        return StoreState.unwrap(createChange);
    }

    /** Returns the view's object that is equal to the message, so that a copy of the object can be dropped. */
    public static Optional<Message> findEqual(View view, Message message) {
        return ((StoreState) view).findEqual(message);
    }
}
