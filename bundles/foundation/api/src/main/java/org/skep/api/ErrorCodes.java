package org.skep.api;

/**
 * The {@link SkepException} codes that Skep's own code acts on. All other codes are meant for users and their scripts.
 */
public final class ErrorCodes {

    /** The swarm has no reachable leader. The request had no effect. */
    public static final String NO_LEADER = "NO_LEADER";

    /** The leader was lost before it responded. The change may or may not have been committed. */
    public static final String OUTCOME_UNKNOWN = "OUTCOME_UNKNOWN";

    /** The leader was lost, which aborted the operation in progress. */
    public static final String LEADER_LOST = "LEADER_LOST";

    /** The node that received the request is not a manager. */
    public static final String NOT_A_MANAGER = "NOT_A_MANAGER";

    /** Another node is unreachable. */
    public static final String UNREACHABLE = "UNREACHABLE";

    /** Another node responded with an error that has no more specific code. */
    public static final String CALL_FAILED = "CALL_FAILED";

    /** No object has that name or ID. */
    public static final String NOT_FOUND = "NOT_FOUND";

    /** The object has changed since the version that the update is based on. */
    public static final String OUT_OF_SEQUENCE = "OUT_OF_SEQUENCE";

    /** The object cannot be removed, because other objects use it. */
    public static final String IN_USE = "IN_USE";

    /** Only tasks that are shutting down use the object, so it can be removed soon. */
    public static final String IN_USE_BRIEFLY = "IN_USE_BRIEFLY";

    /** No manager has the requested file. */
    public static final String FILE_MISSING = "FILE_MISSING";

    /** A file that the user named cannot be read. */
    public static final String FILE_UNREADABLE = "FILE_UNREADABLE";

    /** The thread was interrupted while it waited for the leader. */
    public static final String INTERRUPTED = "INTERRUPTED";

    /** Another operation has locked the volume. */
    public static final String VOLUME_BUSY = "VOLUME_BUSY";

    /** The managers have no room for the change. */
    public static final String CAPACITY_EXCEEDED = "CAPACITY_EXCEEDED";

    /** The node is down. */
    public static final String NODE_DOWN = "NODE_DOWN";

    /** Another node runs a version of Skep that does not support the request. */
    public static final String OLDER_VERSION = "OLDER_VERSION";

    /** The change requires a feature that some managers do not support. */
    public static final String OLDER_MANAGERS = "OLDER_MANAGERS";

    /** The manager requires the unlock key. */
    public static final String LOCKED = "LOCKED";

    /** The bundle that implements the operation is not running. */
    public static final String BUNDLE_STOPPED = "BUNDLE_STOPPED";

    private ErrorCodes() {}
}
