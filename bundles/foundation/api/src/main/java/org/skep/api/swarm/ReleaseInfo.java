package org.skep.api.swarm;

import java.time.Instant;
import java.util.Optional;

/**
 * An entry of {@code stack history}.
 *
 * @param user empty if the swarm rolled the stack back
 * @param commit the Git commit, or an empty string
 * @param rollback whether the release restores an earlier revision
 * @param reason why the release failed, or an empty string
 */
public record ReleaseInfo(
        String stack,
        long number,
        Instant startedAt,
        Optional<Instant> finishedAt,
        String user,
        String commit,
        boolean rollback,
        Result result,
        String reason) {

    /** The result of a release. */
    public enum Result {
        /** An earlier version of Skep made the release. */
        UNKNOWN,
        IN_PROGRESS,
        SUCCEEDED,
        FAILED,
        /** The release failed, and the swarm restored an earlier revision. */
        ROLLED_BACK,
        /** A later deploy or rollback replaced the release before the release had ended. */
        SUPERSEDED
    }
}
