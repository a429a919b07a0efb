package org.skep.store.internal;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.store.Position;

/**
 * The last change of a table, with links to the changes before it. Tables that derive from the same table share these
 * changes, so two tables can be compared without reading their other objects.
 */
final class Edit {

    /** The start of every table. */
    static final Edit NONE = new Edit(null, null, false);

    /** A comparison beyond the retained changes reads the whole table, so a larger table retains more changes. */
    private static final int OBJECTS_PER_RETAINED_EDIT = 8;

    /** The soak test lowers this limit, so that each table reaches the limit within minutes. */
    private static final int MIN_RETAINED_EDITS = Integer.getInteger("skep.store.retained-changes", 1_024);

    private final Position.Changed changed;
    private final long number;

    /** The oldest change of the current period. The changes of the last two periods are retained. */
    private final Edit periodStart;

    /** Null if the earlier changes were dropped. */
    private volatile Edit previous;

    private Edit(Position.Changed changed, Edit previous, boolean continuesPeriod) {
        this.changed = changed;
        this.previous = previous;
        this.number = previous == null ? 0 : previous.number + 1;
        this.periodStart = continuesPeriod ? previous.periodStart : this;
    }

    Edit next(Position.Changed object, int tableSize) {
        boolean continuesPeriod =
                number - periodStart.number < Math.max(MIN_RETAINED_EDITS, tableSize / OBJECTS_PER_RETAINED_EDIT);
        if (!continuesPeriod) {
            periodStart.previous = null;
        }
        return new Edit(object, this, continuesPeriod);
    }

    boolean changedRecently(String id) {
        return Stream.iterate(this, edit -> edit != null && edit != NONE, edit -> edit.previous)
                .limit(MIN_RETAINED_EDITS)
                .anyMatch(edit -> edit.changed.id().equals(id));
    }

    /** Returns the changes of both tables since their common ancestor; empty if some of these changes were dropped. */
    Optional<Set<Position.Changed>> differences(Edit other) {
        Set<Position.Changed> differences = new HashSet<>();
        Edit own = this;
        Edit theirs = other;
        while (own != theirs) {
            if (own == null || theirs == null) {
                return Optional.empty();
            }
            if (own.number >= theirs.number) {
                differences.add(own.changed);
                own = own.previous;
            } else {
                differences.add(theirs.changed);
                theirs = theirs.previous;
            }
        }
        return Optional.of(differences);
    }
}
