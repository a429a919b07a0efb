package org.skep.volumes.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.skep.api.SkepException;

/** The space that a restore test or the local copy of a backup leaves free on the file system of a directory. */
record DiskReserve(Path directory, long bytes, LongSupplier freeBytes) {

    /** A fast writer must not use up the reserve between two polls. */
    private static final long MIN_BYTES = 1L << 30;

    private static final long MAX_BYTES = 5L << 30;
    private static final long POLL_MILLIS = 100;

    /** Reserves a tenth of the file system, within these limits. */
    static DiskReserve of(Path directory) {
        File file = directory.toFile();
        return new DiskReserve(
                directory, Math.min(MAX_BYTES, Math.max(MIN_BYTES, file.getTotalSpace() / 10)), file::getUsableSpace);
    }

    void requireRoomFor(long size) {
        long free = freeBytes.getAsLong();
        if (free - size < bytes) {
            throw SkepException.state(
                    "NO_SPACE",
                    "the copy " + (size > 0 ? "needs " + (size >> 20) + " MiB and " : "") + "must leave "
                            + (bytes >> 20) + " MiB free, but only " + (free >> 20) + " MiB are free in " + directory,
                    "free some space on that node");
        }
    }

    /** Runs the work, and interrupts the work if a reserve is no longer free. Always waits until the work has ended. */
    static void guard(List<DiskReserve> reserves, Callable<?> work) throws IOException, InterruptedException {
        guard(reserves, () -> {}, work);
    }

    /** @param check throws to interrupt the work */
    static void guard(List<DiskReserve> reserves, Runnable check, Callable<?> work)
            throws IOException, InterruptedException {
        FutureTask<?> result = new FutureTask<>(work);
        Semaphore ended = new Semaphore(0);
        Thread thread = new Thread(
                () -> {
                    result.run();
                    ended.release();
                },
                "skep-volume-copy");
        thread.start();
        try {
            while (!result.isDone()) {
                reserves.forEach(reserve -> reserve.requireRoomFor(0));
                check.run();
                thread.join(POLL_MILLIS);
            }
            result.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } finally {
            thread.interrupt();
            ended.acquireUninterruptibly();
        }
    }
}
