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

    /** The user's role does not permit the operation. */
    public static final String FORBIDDEN = "FORBIDDEN";

    /** The user of the session no longer exists. */
    public static final String USER_REMOVED = "USER_REMOVED";

    /** The operation does not apply to a predefined network. */
    public static final String PREDEFINED_NETWORK = "PREDEFINED_NETWORK";

    /** The operation does not apply to a network of one host. */
    public static final String LOCAL_NETWORK = "LOCAL_NETWORK";

    /** Standalone containers cannot join the network. */
    public static final String NOT_ATTACHABLE = "NOT_ATTACHABLE";

    /** The engine has no such container. */
    public static final String CONTAINER_NOT_FOUND = "CONTAINER_NOT_FOUND";

    /** Another object has that name. */
    public static final String NAME_CONFLICT = "NAME_CONFLICT";

    /** The node is not part of a swarm. */
    public static final String NOT_IN_SWARM = "NOT_IN_SWARM";

    /** The node is already part of a swarm. */
    public static final String ALREADY_IN_SWARM = "ALREADY_IN_SWARM";

    /** The operation requires {@code --force}. */
    public static final String FORCE_REQUIRED = "FORCE_REQUIRED";

    /** The node is still joining a swarm. */
    public static final String JOIN_PENDING = "JOIN_PENDING";

    /** The unlock key is wrong. */
    public static final String INVALID_UNLOCK_KEY = "INVALID_UNLOCK_KEY";

    /** The manager is not locked. */
    public static final String NOT_LOCKED = "NOT_LOCKED";

    /** The change would leave the swarm without a manager. */
    public static final String LAST_MANAGER = "LAST_MANAGER";

    /** The change would leave too few reachable managers. */
    public static final String QUORUM_LOSS = "QUORUM_LOSS";

    /** The node must be down for the operation. */
    public static final String NODE_NOT_DOWN = "NODE_NOT_DOWN";

    /** The node must be demoted first. */
    public static final String NODE_IS_MANAGER = "NODE_IS_MANAGER";

    /** The service has no specification to roll back to. */
    public static final String NO_PREVIOUS_SPEC = "NO_PREVIOUS_SPEC";

    /** The registry rejected the credentials. */
    public static final String LOGIN_REFUSED = "LOGIN_REFUSED";

    /** Skep does not support the setting. */
    public static final String NOT_SUPPORTED = "NOT_SUPPORTED";

    /** A service's mode cannot change. */
    public static final String MODE_CHANGE = "MODE_CHANGE";

    private ErrorCodes() {}
}
