package org.skep.agent;

import java.time.Duration;
import org.skep.store.loop.Loop;

/** Runs an action immediately, then at most once per interval. Must be called on the agent's event loop. */
final class Throttle {

    private final Loop loop;
    private final Duration interval;
    private final Runnable action;
    private boolean throttled;
    private boolean pending;

    Throttle(Loop loop, Duration interval, Runnable action) {
        this.loop = loop;
        this.interval = interval;
        this.action = action;
    }

    void trigger() {
        if (throttled) {
            pending = true;
            return;
        }
        throttled = true;
        loop.after(interval, () -> {
            throttled = false;
            if (pending) {
                pending = false;
                trigger();
            }
        });
        action.run();
    }
}
