package org.skep.control;

import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.skep.protocol.LogMessage;

/** Reads the logs of services and tasks from all nodes. */
public interface Logs {

    /** The prefix that turns a stack name into a reference to all services of the stack. */
    String STACK = "stack/";

    /** The error code for a read that would exceed the swarm's limit of open log streams. */
    String TOO_MANY_READERS = "TOO_MANY_LOG_READERS";

    /**
     * Sends log lines to {@code sink} until the logs end, or indefinitely when following.
     *
     * @param reference a service, a task, or {@link #STACK} followed by a stack name
     * @param sink receives the lines that are available together; called on the calling thread, as is {@code warnings}
     * @param warnings receives a message for each unreachable node: immediately when following, otherwise at the end
     * @throws org.skep.api.SkepException {@code NOT_FOUND}, {@code PATTERN_INVALID}, {@code PATTERN_TOO_COSTLY} or
     *     {@link #TOO_MANY_READERS}
     * @throws InterruptedException if the thread is interrupted, which stops the stream
     */
    void read(String reference, Query query, Consumer<List<LogMessage>> sink, Consumer<String> warnings)
            throws InterruptedException;

    /**
     * Selects the lines to read.
     *
     * @param tail the number of most recent lines to read from each task; negative for all
     * @param since the earliest timestamp; {@link Instant#MIN} for no limit
     * @param until the latest timestamp, at which following also ends; {@link Instant#MAX} for no limit
     * @param grep a regular expression that filters the lines selected by the other options; empty for no filter
     * @param includeArchive whether to include the archived logs of removed tasks. The reference may then also name a
     *     removed service, task or stack.
     */
    record Query(boolean follow, long tail, Instant since, Instant until, String grep, boolean includeArchive) {
        public Query(boolean follow, long tail, Instant since, Instant until, String grep) {
            this(follow, tail, since, until, grep, false);
        }

        public Query(boolean follow, long tail, Instant since) {
            this(follow, tail, since, Instant.MAX, "");
        }

        public Query withArchive() {
            return new Query(follow, tail, since, until, grep, true);
        }
    }
}
