package org.skep.node.lifecycle;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shuts down this bundle's executors. */
public final class ExecutorShutdown {

    private static final Logger LOG = LoggerFactory.getLogger(ExecutorShutdown.class);
    private static final long TIMEOUT_SECONDS = 5;

    private ExecutorShutdown() {}

    /** Waits for running tasks to finish. After a timeout, interrupts them and waits once more. */
    public static void shutDown(ExecutorService executor) throws InterruptedException {
        executor.shutdown();
        if (executor.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            return;
        }
        executor.shutdownNow();
        if (!executor.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("A background task of this node did not finish during shutdown");
        }
    }
}
