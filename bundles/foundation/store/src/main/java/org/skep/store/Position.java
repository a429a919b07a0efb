package org.skep.store;

import java.util.Optional;
import java.util.Set;

/** Identifies a {@link View}, without keeping the view's objects in memory. */
public interface Position {

    /** @param name the object's name; for a task, the ID of its service */
    record Changed(String id, String name) {}

    /**
     * Returns the objects that may differ between the two views; empty if the views are too far apart. The cost depends
     * on the number of changes.
     */
    Optional<Set<Changed>> changesSince(Position earlier, Kind kind);

    /** Returns whether one of the latest changes of any table created, changed or deleted the object with this ID. */
    boolean changedRecently(String id);
}
