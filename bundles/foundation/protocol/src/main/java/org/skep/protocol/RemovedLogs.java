package org.skep.protocol;

/**
 * Supports log subscriptions for a service, task or stack that is no longer in the store. Only the nodes can resolve
 * such a reference. A node that has matching logs sends a match marker, so that the leader can distinguish an unknown
 * reference from a query that selects no lines.
 */
public final class RemovedLogs {

    /** A container label. The value {@code false} keeps the task's log out of the archive. */
    public static final String ARCHIVE_LABEL = "org.skep.log-archive";

    /** The length of an ID in tables. With shorter prefixes, a mistyped name could match an unrelated log. */
    private static final int MIN_ID_PREFIX_LENGTH = 12;

    private static final LogAttr MARKER =
            LogAttr.newBuilder().setKey("org.skep.match").setValue("true").build();

    private RemovedLogs() {}

    /** Whether the selector names a removed service, task or stack. */
    public static boolean areSelectedBy(LogSelector selector) {
        return !selector.getRemovedReference().isEmpty()
                || !selector.getRemovedStack().isEmpty();
    }

    public static boolean matchesService(String reference, String name, String id) {
        return reference.equals(name) || matchesId(reference, id);
    }

    public static boolean matchesId(String reference, String id) {
        return id.equals(reference) || (reference.length() >= MIN_ID_PREFIX_LENGTH && id.startsWith(reference));
    }

    public static LogMessage matchMarker(String nodeId) {
        return LogMessage.newBuilder()
                .setContext(LogContext.newBuilder().setNodeId(nodeId))
                .addAttrs(MARKER)
                .build();
    }

    public static boolean isMatchMarker(LogMessage line) {
        return line.getAttrsList().contains(MARKER);
    }
}
