package org.skep.agent.session;

import java.io.File;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * How full a file system is, in coarse steps. Each change of a node's description is a Raft write, so small changes
 * must not change the reported value. Not thread-safe.
 */
final class DiskUsage {

    private static final int STEP_PERCENT = 5;

    /** How far the usage must fall below the reported step before a lower step is reported. */
    private static final int HYSTERESIS_PERCENT = 2;

    private final Supplier<OptionalInt> measuredPercent;
    private OptionalInt reported = OptionalInt.empty();

    DiskUsage(Supplier<OptionalInt> measuredPercent) {
        this.measuredPercent = measuredPercent;
    }

    /** Reports the fullest of several file systems. */
    static DiskUsage of(Supplier<Stream<Path>> directories) {
        return new DiskUsage(() -> directories
                .get()
                .flatMapToInt(directory -> measure(directory.toFile()).stream())
                .max());
    }

    /** Returns the percentage, rounded down to a step. Keeps the last value if a measurement fails. */
    OptionalInt percent() {
        measuredPercent.get().ifPresent(percent -> {
            int step = percent - percent % STEP_PERCENT;
            if (reported.isEmpty()
                    || step > reported.getAsInt()
                    || percent < reported.getAsInt() - HYSTERESIS_PERCENT) {
                reported = OptionalInt.of(step);
            }
        });
        return reported;
    }

    /** Like {@code df}, leaves out the blocks that are reserved for root. */
    static OptionalInt measure(File directory) {
        long used = Math.max(0, directory.getTotalSpace() - directory.getFreeSpace());
        long size = used + directory.getUsableSpace();
        return size <= 0 ? OptionalInt.empty() : OptionalInt.of((int) (100.0 * used / size));
    }
}
