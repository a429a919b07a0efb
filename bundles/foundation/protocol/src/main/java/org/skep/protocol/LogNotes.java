package org.skep.protocol;

/**
 * Log error markers: lines in which a node reports why it cannot read a task's log. The markers are sent as part of the
 * task's standard error, so that clients of every version show the markers.
 */
public final class LogNotes {

    private static final LogAttr MARKER =
            LogAttr.newBuilder().setKey("org.skep.note").setValue("true").build();

    private LogNotes() {}

    /** Returns a builder for an error marker line. */
    public static LogMessage.Builder note() {
        return LogMessage.newBuilder().setStream(LogStream.LOG_STREAM_STDERR).addAttrs(MARKER);
    }

    /** Whether a line is an error marker. Log filters must not drop these lines. */
    public static boolean isNote(LogMessage line) {
        return line.getAttrsList().contains(MARKER);
    }
}
