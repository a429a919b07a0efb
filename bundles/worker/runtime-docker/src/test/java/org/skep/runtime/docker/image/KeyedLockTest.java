package org.skep.runtime.docker.image;

import static org.skep.api.testing.Eventually.eventually;

import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class KeyedLockTest {

    @Test
    @Timeout(60)
    void waitsOnlyForTheSameKey() throws Exception {
        KeyedLock locks = new KeyedLock();
        // These keys have the same hash code.
        locks.lock("Aa");
        locks.lock("BB");
        FutureTask<Void> second = new FutureTask<>(() -> {
            locks.lock("Aa");
            return null;
        });
        Thread thread = new Thread(second);
        thread.start();
        eventually("waiting for the lock", () -> thread.getState() == Thread.State.WAITING);

        locks.unlock("Aa");

        second.get(60, TimeUnit.SECONDS);
    }
}
