package org.skep.api.swarm;

/** Limits what plug-ins may do on their own in a swarm that was restored from a backup target. */
public enum RestoreMode {
    NONE,
    /** Data is still missing. Start no scheduled work, and delete nothing. */
    RESTORING,
    /** The swarm is a copy of a swarm that may still run. Start no scheduled work, and change nothing outside the copy. */
    REHEARSAL
}
