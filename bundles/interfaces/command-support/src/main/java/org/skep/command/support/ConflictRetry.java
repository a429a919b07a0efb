package org.skep.command.support;

import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;

/** Retries a read-modify-write operation that fails with "update out of sequence". */
public final class ConflictRetry {

    private static final int MAX_ATTEMPTS = 5;

    private ConflictRetry() {}

    /** @param attempt must read the object again on each call */
    public static <T> T run(Supplier<T> attempt) {
        for (int i = 1; i < MAX_ATTEMPTS; i++) {
            try {
                return attempt.get();
            } catch (SkepException e) {
                if (!e.code().equals(ErrorCodes.OUT_OF_SEQUENCE)) {
                    throw e;
                }
            }
        }
        return attempt.get();
    }
}
