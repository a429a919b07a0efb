package org.skep.api.swarm;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * An update that has canaries or checks. A service option whose name starts with {@code update.} is a check: before
 * each step and before its end, an update waits at a checkpoint until a plug-in has {@linkplain
 * SwarmTransaction#passCheck passed} each check that the service has. Rollbacks have no checks.
 *
 * @param promoted whether the canaries were promoted; the stage ends when the checks have passed again
 * @param monitor how long the user wants new tasks to be monitored ({@code --update-monitor})
 * @param checkpoint when the update reached its latest checkpoint; with canaries, since when all canaries are running
 * @param pendingChecks the names of the options that the checkpoint waits for
 * @param failed whether the update is paused, or a check has failed
 */
public record UpdateInfo(
        Instant startedAt,
        Stage stage,
        boolean promoted,
        Duration monitor,
        Optional<Instant> checkpoint,
        Set<String> pendingChecks,
        boolean failed) {

    /** The stages of an update, in order. */
    public enum Stage {
        CANARIES_STARTING,
        CANARIES_RUNNING,
        /** The update has no canaries, or the canaries were promoted. */
        ROLLING
    }

    public UpdateInfo {
        pendingChecks = Set.copyOf(pendingChecks);
    }

    public boolean waitsFor(ServiceOption check) {
        return !failed && pendingChecks.contains(check.name());
    }
}
