package org.skep.git;

import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.skep.git.SyncState.Log;

/** Collects the end of a deploy's output. Thread-safe. */
final class DeployLog {

    private static final int MAX_LENGTH = 32 << 10;

    private final String id = UUID.randomUUID().toString();
    private final StringBuilder tail = new StringBuilder();
    private long length;
    private long takenLength;
    private Instant takenAt = Instant.EPOCH;

    synchronized void add(String line) {
        // A build must not control the terminals of other users.
        String text = line.replaceAll("\\e\\[[0-9;?]*[A-Za-z]|[\\p{C}&&[^\\t]]", "") + "\n";
        length += text.length();
        tail.append(text);
        if (tail.length() > MAX_LENGTH) {
            tail.delete(0, tail.indexOf("\n", tail.length() - MAX_LENGTH) + 1);
        }
    }

    /** Whether the log has grown since the last time that this method returned true, at least the interval ago. */
    synchronized boolean takeChange(Instant now, Duration interval) {
        boolean due =
                length > takenLength && Duration.between(takenAt, now).abs().compareTo(interval) >= 0;
        if (due) {
            takenLength = length;
            takenAt = now;
        }
        return due;
    }

    /** Replaces the stored log, unless this log is still empty. */
    synchronized void store(StateWriter state) {
        if (length > 0) {
            state.put(SyncState.LOG, new Log(id, length, tail.toString()));
        }
    }
}
