package org.skep.api.util;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/** A reentrant lock for each key. A key uses memory only while a thread holds its lock or waits for it. */
public final class KeyedLock {

    private final Map<String, Entry> entries = new ConcurrentHashMap<>();

    private record Entry(ReentrantLock lock, int users) {}

    /** A lock that a thread holds. The same thread must close the handle. */
    public interface Handle extends AutoCloseable {
        @Override
        void close();
    }

    public Handle lock(String key) throws InterruptedException {
        ReentrantLock lock = entries.merge(
                        key, new Entry(new ReentrantLock(), 1), (old, added) -> new Entry(old.lock(), old.users() + 1))
                .lock();
        try {
            lock.lockInterruptibly();
        } catch (InterruptedException e) {
            removeUser(key);
            throw e;
        }
        return () -> {
            lock.unlock();
            removeUser(key);
        };
    }

    private void removeUser(String key) {
        entries.computeIfPresent(key, (same, old) -> old.users() == 1 ? null : new Entry(old.lock(), old.users() - 1));
    }
}
