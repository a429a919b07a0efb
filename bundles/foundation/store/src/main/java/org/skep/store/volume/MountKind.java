package org.skep.store.volume;

/** The location of a mount's data. {@link VolumeUse#classify} determines the kind. */
public enum MountKind {
    /** Memory, an anonymous volume, a read-only bind mount, or a path of the system. */
    NO_DATA,
    /** The data is on one node, and the task must not run without the data. */
    ON_NODE,
    /** Each node has separate data, which never moves. */
    PER_NODE,
    /** A driver mounts the data from storage that Skep does not manage. */
    SHARED;

    public boolean isLocal() {
        return this == ON_NODE || this == PER_NODE;
    }
}
