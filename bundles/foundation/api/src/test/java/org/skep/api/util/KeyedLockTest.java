package org.skep.api.util;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class KeyedLockTest {

    private final KeyedLock locks = new KeyedLock();

    @Test
    void waitsOnlyForTheSameKey() throws Exception {
        // These keys have the same hash code.
        KeyedLock.Handle first = locks.lock("Aa");
        FutureTask<KeyedLock.Handle> other = new FutureTask<>(() -> locks.lock("BB"));
        Threads.start("other", other);
        other.get();
        locks.lock("Aa").close();

        FutureTask<KeyedLock.Handle> second = new FutureTask<>(() -> locks.lock("Aa"));
        Thread thread = Threads.start("second", second);
        eventually("waiting for the lock", () -> thread.getState() == Thread.State.WAITING);
        first.close();

        second.get();
    }

    @Test
    void dropsUnusedKeys() throws Exception {
        Reference<String> key = useNewKey();

        eventually("the key is garbage collected", () -> {
            System.gc();
            return key.get() == null;
        });
    }

    private Reference<String> useNewKey() throws InterruptedException {
        String key = UUID.randomUUID().toString();
        locks.lock(key).close();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> locks.lock(key)).isInstanceOf(InterruptedException.class);
        return new WeakReference<>(key);
    }
}
