package org.skep.launcher;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.skep.api.util.ChildProcess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@code skep-cds} to create class-data archives for this JVM, which speed up the next start. It runs after a
 * delay, at the lowest priority.
 */
final class CdsArchiveUpdater implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CdsArchiveUpdater.class);

    /**
     * The delay after the daemon starts. Benchmarks set a very long delay, so that the update does not disturb them.
     */
    private static final long DELAY_SECONDS = Long.getLong("skep.cds.after", 120);

    private final Thread thread;

    CdsArchiveUpdater(Path home) {
        thread = new Thread(() -> updateArchives(home), "skep-cds");
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    private static void updateArchives(Path home) {
        try {
            TimeUnit.SECONDS.sleep(DELAY_SECONDS);
            ProcessBuilder builder = new ProcessBuilder(
                            "nice", "-n", "19", home.resolve("bin/skep-cds").toString(), "--if-needed")
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD);
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            Process process = ChildProcess.start(builder);
            process.getOutputStream().close();
            try {
                LOG.debug("skep-cds exited with status {}", process.waitFor());
            } finally {
                process.destroy();
            }
        } catch (IOException e) {
            LOG.debug("Cannot run skep-cds", e);
        } catch (InterruptedException e) {
            LOG.trace("The daemon stopped before skep-cds finished");
        }
    }

    /** Cancels a running update. The next start repeats it. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
