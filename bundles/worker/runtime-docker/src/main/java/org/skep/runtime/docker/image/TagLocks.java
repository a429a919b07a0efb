package org.skep.runtime.docker.image;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/** Locks the sets of tags that builds write. Not reentrant. */
final class TagLocks {

    private final Set<String> locked = new HashSet<>();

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
