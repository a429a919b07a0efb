package org.skep.daemon;

/** Called after a command has added, changed or removed a local user. The method must not block. */
public interface LocalUserListener {

    void localUsersChanged();
}
