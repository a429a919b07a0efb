package org.skep.store;

import com.google.protobuf.Message;
import java.util.Objects;

/**
 * A change to one object.
 *
 * @param before the previous object; null if the change created the object
 * @param after the new object; null if the change deleted the object
 */
public record Change(Kind kind, String id, Message before, Message after) {

    public Change {
        Objects.requireNonNull(kind);
        Objects.requireNonNull(id);
    }

    public boolean created() {
        return before == null;
    }

    public boolean deleted() {
        return after == null;
    }
}
