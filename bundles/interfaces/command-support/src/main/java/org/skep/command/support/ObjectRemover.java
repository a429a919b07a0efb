package org.skep.command.support;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;

/**
 * Removes the objects that are named on the command line of a remove command.
 *
 * @param ignoreMissing whether to skip objects that do not exist instead of reporting an error
 */
public record ObjectRemover(boolean ignoreMissing) {

    private static final Duration IN_USE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** Tries to remove every object, and prints those that were removed. */
    public Outcome removeEach(List<String> references, Consumer<String> remove) {
        return Outcome.each(references, reference -> {
            try {
                removeWithRetry(reference, remove);
            } catch (SkepException e) {
                if (!ignoreMissing || !e.code().equals(ErrorCodes.NOT_FOUND)) {
                    throw e;
                }
                return Outcome.done();
            }
            return Outcome.text(reference);
        });
    }

    /** Retries while the object is briefly in use: the tasks of a removed service take a few seconds to stop. */
    private static void removeWithRetry(String reference, Consumer<String> remove) {
        long deadline = System.nanoTime() + IN_USE_TIMEOUT.toNanos();
        while (true) {
            try {
                remove.accept(reference);
                return;
            } catch (SkepException e) {
                if (!e.code().equals(ErrorCodes.IN_USE_BRIEFLY) || System.nanoTime() >= deadline || !pause()) {
                    throw e;
                }
            }
        }
    }

    private static boolean pause() {
        try {
            Thread.sleep(RETRY_DELAY.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
