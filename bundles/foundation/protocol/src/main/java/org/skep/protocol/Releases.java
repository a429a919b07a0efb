package org.skep.protocol;

import org.skep.protocol.revision.StackRelease;

/** Rules for the releases of stacks. */
public final class Releases {
    private Releases() {}

    /** Whether a rollback to "the previous revision" may choose the release. */
    public static boolean isRollbackTarget(StackRelease release) {
        return release.getResult() != StackRelease.Result.ROLLED_BACK
                && release.getResult() != StackRelease.Result.ABORTED;
    }
}
