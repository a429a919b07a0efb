package org.skep.raft.net;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for Raft's executors to terminate. */
public final class ThreadShutdown {

    private static final Logger LOG = LoggerFactory.getLogger(ThreadShutdown.class);
    private static final long TIMEOUT_SECONDS = 2;

    private ThreadShutdown() {}

    /** Waits for an executor that was shut down, and logs a warning on timeout. */
    public static void await(ExecutorService threads) {
        try {
            if (!threads.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("A Raft thread has not stopped yet: {}", threads);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
