package org.skep.itests.cluster.soak;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.skep.protocol.Times;
import org.skep.protocol.worker.TaskLogInfo;

/** Fills the logs of a stopped daemon almost to their limits, which would otherwise take days to reach. */
final class FullLogs {
    private static final int ARCHIVED_LOGS = 2000;
    private static final int ACCESS_LOG_FILES = 32;
    private static final long ACCESS_LOG_FILE_BYTES = 2 << 20;
    private static final int ROTATED_FILES = 5;
    private static final long LOG_FILE_BYTES = 10 << 20;

    /** The first cycles write more than this to each log. */
    private static final long ROOM_BYTES = 16 << 10;

    private FullLogs() {}

    static void write(Path state, String nodeId) throws IOException {
        Path archive = Files.createDirectories(state.resolve("log-archive").resolve(nodeId));
        Instant now = Instant.now();
        for (int n = 0; n < ARCHIVED_LOGS; n++) {
            try (OutputStream out = Files.newOutputStream(archive.resolve("task" + n))) {
                TaskLogInfo.newBuilder()
                        .setTaskId("task" + n)
                        .setServiceId("service" + n)
                        .setArchivedAt(Times.timestamp(now))
                        .build()
                        .writeDelimitedTo(out);
            }
        }
        Path accessLog = Files.createDirectories(state.resolve("access-log"));
        for (int n = 1; n <= ACCESS_LOG_FILES; n++) {
            resize(accessLog.resolve(now.minusSeconds(n).toEpochMilli() + ".log"), ACCESS_LOG_FILE_BYTES);
        }
        for (String name : List.of("log/skepd.log", "log/audit.log")) {
            resize(state.resolve(name), LOG_FILE_BYTES - ROOM_BYTES);
            for (int n = 1; n <= ROTATED_FILES; n++) {
                resize(state.resolve(name + "." + n), LOG_FILE_BYTES);
            }
        }
    }

    private static void resize(Path path, long bytes) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(bytes);
        }
    }
}
