package org.skep.dispatcher.assignment;

import java.time.Duration;
import java.time.Instant;
import org.skep.dispatcher.text.TextSanitizer;
import org.skep.dispatcher.text.TimeRange;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;

/** Sanitizes the task statuses that nodes report, so that every manager can process them. */
public final class StatusSanitizer {

    public static final int MAX_TEXT_LENGTH = 4096;

    /** How far a node's clock may be ahead of the leader's. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);

    private StatusSanitizer() {}

    /**
     * Returns whether this version of Skep knows the task state. A node that runs a later version may report new
     * states.
     */
    static boolean hasKnownState(TaskStatus status) {
        return status.getState() != TaskState.UNRECOGNIZED;
    }

    /** Replaces an invalid timestamp, removes control characters and truncates long text. */
    static TaskStatus sanitize(TaskStatus status, Instant now) {
        TaskStatus.Builder sanitized = TextSanitizer.sanitize(status).toBuilder();
        if (!new TimeRange(Instant.EPOCH, now.plus(MAX_CLOCK_SKEW)).contains(status.getTimestamp())) {
            sanitized.setTimestamp(Times.timestamp(now));
        }
        if (status.getMessage().length() > MAX_TEXT_LENGTH) {
            sanitized.setMessage(truncate(sanitized.getMessage()));
        }
        if (status.getErr().length() > MAX_TEXT_LENGTH) {
            sanitized.setErr(truncate(sanitized.getErr()));
        }
        return sanitized.build();
    }

    private static String truncate(String text) {
        boolean splitsCharacter = Character.isHighSurrogate(text.charAt(MAX_TEXT_LENGTH - 1));
        return text.substring(0, splitsCharacter ? MAX_TEXT_LENGTH - 1 : MAX_TEXT_LENGTH);
    }
}
