package org.skep.store;

import com.google.protobuf.Message;

/**
 * A writable view that sees its own changes. The changes become one log entry, which is applied atomically on every
 * manager.
 *
 * <p>Objects written by this or another uncommitted transaction have a predicted version. The predicted version is
 * valid for further updates, but must not be shown to clients.
 */
public interface Transaction extends View {

    /**
     * Adds an object, and sets the object's version and timestamps.
     *
     * @throws org.skep.api.SkepException {@code NAME_CONFLICT} if the object's ID or name is taken
     */
    void create(Message object);

    /**
     * Replaces an object.
     *
     * @throws org.skep.api.SkepException {@code OUT_OF_SEQUENCE} if the version of {@code object} differs from the
     *     stored version, {@code NOT_FOUND} if the object does not exist, {@code NAME_CONFLICT} if its new name is
     *     taken
     */
    void update(Message object);

    /** Removes an object. Does nothing if the object does not exist. */
    void delete(Kind kind, String id);
}
