package org.skep.protocol;

/** The part of a manager's heap that the swarm's state may use. */
public final class ManagerCapacity {

    /** A snapshot must stay below 2 GiB, and an object's estimate is at least twice its serialized size. */
    public static final long MAX_BYTES = 3_584L << 20;

    /** The heap that a daemon needs without any state. */
    private static final long DAEMON_BYTES = 48L << 20;

    private ManagerCapacity() {}

    /** Leaves a quarter of the heap for the young generation and for requests. */
    public static long of(long heapBytes) {
        return Math.min(MAX_BYTES, Math.max(0, heapBytes - DAEMON_BYTES) / 4 * 3);
    }
}
