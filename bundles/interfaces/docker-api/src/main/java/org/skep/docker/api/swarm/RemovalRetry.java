package org.skep.docker.api.swarm;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.docker.api.http.ErrorResponse;

/**
 * Retries the removal of a network or volume that is used only by tasks that are stopping. Docker clients do not retry
 * by themselves.
 */
final class RemovalRetry {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final List<String> PRUNE_IGNORED_ERRORS =
            List.of(ErrorCodes.IN_USE, ErrorCodes.IN_USE_BRIEFLY, ErrorCodes.NOT_FOUND);

    /** The engine's status for a volume that a container uses. */
    private static final int CONFLICT = 409;

    private RemovalRetry() {}

    static void remove(Runnable removal) throws InterruptedException {
        remove(removal, () -> false);
    }

    /**
     * @param usageIsStale returns whether the swarm state lists a container that has in fact stopped using the object
     */
    static void remove(Runnable removal, BooleanSupplier usageIsStale) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                removal.run();
                return;
            } catch (SkepException e) {
                boolean retryable = e.code().equals(ErrorCodes.IN_USE_BRIEFLY)
                        || e.code().equals(ErrorCodes.IN_USE) && usageIsStale.getAsBoolean();
                if (!retryable || System.nanoTime() > deadline) {
                    throw e;
                }
            }
            Thread.sleep(RETRY_INTERVAL.toMillis());
        }
    }

    /**
     * Removes an object during a prune.
     *
     * @return false if the object is in use or no longer exists
     */
    static boolean removeUnused(Runnable removal) {
        try {
            removal.run();
            return true;
        } catch (SkepException e) {
            if (PRUNE_IGNORED_ERRORS.contains(e.code())
                    || ErrorResponse.isNotFound(e)
                    || ErrorResponse.of(e).status() == CONFLICT) {
                return false;
            }
            throw e;
        }
    }
}
