package org.skep.api.runtime;

import java.time.Instant;

/**
 * Selects the lines of a log.
 *
 * @param follow whether to stream new lines until the task is removed or the log is closed
 * @param tail the number of lines to return from the end of the log; negative for all
 * @param since the time of the earliest line; {@link Instant#MIN} for all
 */
public record LogOptions(boolean follow, long tail, Instant since, boolean stdout, boolean stderr) {}
