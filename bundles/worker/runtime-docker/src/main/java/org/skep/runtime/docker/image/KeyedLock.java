package org.skep.runtime.docker.image;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/** A lock for each key, so that only users of the same key wait for each other. Not reentrant. */
final class KeyedLock {

    private final Set<String> locked = new HashSet<>();

    synchronized void lock(String key) throws InterruptedException {
        while (!locked.add(key)) {
            wait();
        }
    }

    synchronized void unlock(String key) {
        locked.remove(key);
        notifyAll();
    }

    /** Takes all keys at once, so that two callers cannot deadlock. */
    synchronized void lockAll(Set<String> keys) throws InterruptedException {
        while (!tryLockAll(keys)) {
            wait();
        }
    }

    synchronized boolean tryLockAll(Set<String> keys) {
        if (!Collections.disjoint(locked, keys)) {
            return false;
        }
        locked.addAll(keys);
        return true;
    }
}
