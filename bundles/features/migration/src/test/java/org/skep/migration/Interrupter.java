package org.skep.migration;

/** Simulates a daemon that is killed just before or after a change. No further request has any effect. */
final class Interrupter {

    /** Ends the command like a crash, because no code handles this error. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    private long remaining = Long.MAX_VALUE;

    void killAfter(int steps) {
        remaining = steps;
    }

    void restart() {
        remaining = Long.MAX_VALUE;
    }

    void step() {
        remaining--;
        requireAlive();
    }

    void requireAlive() {
        if (remaining < 0) {
            throw new Killed();
        }
    }
}
