package org.skep.api.swarm;

import java.time.Instant;
import java.util.Optional;

/**
 * One run of an on-demand job.
 *
 * @param number starts at 1
 * @param reason why the run failed or was stopped; otherwise empty
 */
public record RunInfo(
        long number, String trigger, State state, Instant startedAt, Optional<Instant> finishedAt, String reason) {

    /** The state of a run. All states except {@code RUNNING} are final. */
    public enum State {
        RUNNING,
        SUCCEEDED,
        FAILED,
        STOPPED
    }
}
