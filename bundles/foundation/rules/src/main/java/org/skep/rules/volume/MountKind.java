package org.skep.rules.volume;

/** The location of a mount's data. {@link Sources#classify} determines the kind. */
public enum MountKind {
    /** Memory, an anonymous volume, a host path that no service writes to, or a path of the system. */
    NO_DATA,
    /** The data is on one node, on which all tasks run. */
    ON_NODE,
    /** Each node has separate data, which never moves. */
    PER_NODE,
    /** The data is on storage that several nodes reach. */
    SHARED;

    public boolean isLocal() {
        return this == ON_NODE || this == PER_NODE;
    }
}
