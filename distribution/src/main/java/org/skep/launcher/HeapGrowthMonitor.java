package org.skep.launcher;

import java.time.Duration;

/**
 * Requests a full garbage collection each time the heap has grown by a quarter. Java's serial collector runs a full
 * collection only when the heap has reached its maximum, so garbage would take a quarter of the host's memory.
 */
final class HeapGrowthMonitor {

    /** {@code lib/skepd-gc} sets this property for the serial collector. */
    private static final String ENABLED_PROPERTY = "skep.heap.monitor";

    private static final double MAX_GROWTH = 1.25;
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private HeapGrowthMonitor() {}

    /** Starts a thread that runs until the JVM exits. */
    static void start() {
        if (Boolean.getBoolean(ENABLED_PROPERTY)) {
            long initialSize = Runtime.getRuntime().totalMemory();
            Thread.ofPlatform().name("skep-heap").daemon().start(() -> monitor(initialSize));
        }
    }

    private static void monitor(long initialSize) {
        long collectedSize = initialSize;
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                if (Runtime.getRuntime().totalMemory() > MAX_GROWTH * collectedSize) {
                    System.gc();
                    collectedSize = Runtime.getRuntime().totalMemory();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
