package org.skep.agent.log;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.skep.api.file.DirectoryTree;
import org.skep.protocol.LogMessage;
import org.skep.protocol.Times;
import org.skep.protocol.worker.TaskLogInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the logs of removed tasks, in one file per task under {@code log-archive/NODE_ID}. Files are not synced, so a
 * host crash may lose the newest logs. All methods may block. Thread-safe.
 */
public final class LogArchive {

    private static final Logger LOG = LoggerFactory.getLogger(LogArchive.class);
    private static final String ROOT_DIRECTORY_NAME = "log-archive";
    private static final String TEMP_SUFFIX = ".new";

    /**
     * The oldest logs are deleted when a limit is exceeded.
     *
     * @param maxLogsPerService keeps a service in a crash loop from displacing the logs of other services
     * @param minFreeBytes no log is added if the disk has less free space, because the Raft log may use the same disk
     */
    record Limits(Duration maxAge, int maxLogs, int maxLogsPerService, long maxBytes, long minFreeBytes) {
        static final Limits DEFAULT = new Limits(Duration.ofDays(7), 2_000, 100, 256L << 20, 256L << 20);
    }

    private record StoredLog(TaskLogInfo info, long bytes) {
        Instant archivedAt() {
            return Times.instant(info.getArchivedAt());
        }
    }

    private final Path root;
    private final Path directory;
    private final InstantSource clock;
    private final Limits limits;

    /** The stored logs, oldest first. */
    private final List<StoredLog> logs = new ArrayList<>();

    private boolean loaded;

    public LogArchive(Path stateDir, String nodeId, InstantSource clock) {
        this(stateDir, nodeId, clock, Limits.DEFAULT);
    }

    LogArchive(Path stateDir, String nodeId, InstantSource clock, Limits limits) {
        this.root = stateDir.resolve(ROOT_DIRECTORY_NAME);
        this.directory = root.resolve(nodeId);
        this.clock = clock;
        this.limits = limits;
    }

    /** Stores the log of a task, and replaces an earlier log of the same task. */
    void add(TaskLogInfo task, List<LogMessage> lines) throws IOException {
        // Load first, because loading deletes temporary files.
        load();
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        if (directory.toFile().getUsableSpace() < limits.minFreeBytes()) {
            throw new IOException("the disk has less than " + (limits.minFreeBytes() >> 20) + " MiB of free space");
        }
        TaskLogInfo info = task.toBuilder()
                .setArchivedAt(Times.timestamp(clock.instant()))
                .setLineCount(lines.size())
                .build();
        Path temporary = directory.resolve(info.getTaskId() + TEMP_SUFFIX);
        try {
            write(temporary, info, lines);
            commit(temporary, new StoredLog(info, Files.size(temporary)));
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static void write(Path file, TaskLogInfo info, List<LogMessage> lines) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            info.writeDelimitedTo(out);
            try (OutputStream compressed = new BufferedOutputStream(new GZIPOutputStream(out))) {
                for (LogMessage line : lines) {
                    line.writeDelimitedTo(compressed);
                }
            }
        }
    }

    private synchronized void commit(Path temporary, StoredLog added) throws IOException {
        Files.move(temporary, file(added.info()), StandardCopyOption.ATOMIC_MOVE);
        String taskId = added.info().getTaskId();
        logs.removeIf(log -> log.info().getTaskId().equals(taskId));
        logs.add(added);
        prune();
    }

    /** Returns the stored logs, oldest first. */
    synchronized List<TaskLogInfo> list() {
        prune();
        return logs.stream().map(StoredLog::info).toList();
    }

    /** Returns the lines of a log, or no lines if the log has been deleted. */
    List<LogMessage> read(TaskLogInfo log) throws IOException {
        List<LogMessage> lines = new ArrayList<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file(log)))) {
            TaskLogInfo.parseDelimitedFrom(in);
            try (InputStream body = new BufferedInputStream(new GZIPInputStream(in))) {
                LogMessage line = LogMessage.parseDelimitedFrom(body);
                while (line != null) {
                    lines.add(line);
                    line = LogMessage.parseDelimitedFrom(body);
                }
            }
        } catch (NoSuchFileException e) {
            LOG.debug("the archived log of task {} has been deleted", log.getTaskId(), e);
        }
        return lines;
    }

    /** Deletes the selected logs, and returns their number. */
    public synchronized int remove(Predicate<TaskLogInfo> selected) throws IOException {
        load();
        List<StoredLog> matching =
                logs.stream().filter(log -> selected.test(log.info())).toList();
        for (StoredLog log : matching) {
            Files.deleteIfExists(file(log.info()));
            logs.remove(log);
        }
        return matching.size();
    }

    /** Deletes the logs that exceed a limit. */
    public synchronized void prune() {
        load();
        Instant cutoff = clock.instant().minus(limits.maxAge());
        Map<String, Integer> countByService = new HashMap<>();
        int count = 0;
        long bytes = 0;
        for (int i = logs.size() - 1; i >= 0; i--) {
            StoredLog log = logs.get(i);
            boolean keep = log.archivedAt().isAfter(cutoff)
                    && countByService.merge(log.info().getServiceId(), 1, Integer::sum) <= limits.maxLogsPerService();
            if (keep) {
                count++;
                bytes += log.bytes();
            }
            if (!keep || count > limits.maxLogs() || bytes > limits.maxBytes()) {
                logs.remove(i);
                delete(file(log.info()));
            }
        }
    }

    /** Reads the headers of the files on first use, and deletes the archives of earlier swarm memberships. */
    private synchronized void load() {
        if (loaded) {
            return;
        }
        loaded = true;
        entries(root).stream().filter(entry -> !entry.equals(directory)).forEach(LogArchive::delete);
        entries(directory).forEach(this::loadHeader);
        logs.sort(Comparator.comparing(StoredLog::archivedAt));
    }

    private void loadHeader(Path file) {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            TaskLogInfo info = TaskLogInfo.parseDelimitedFrom(in);
            if (info != null && info.getTaskId().equals(file.getFileName().toString())) {
                logs.add(new StoredLog(info, Files.size(file)));
                return;
            }
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                // The read failed because of the interrupt, so the file may be intact.
                return;
            }
            LOG.warn("deleting the unreadable archived log {}: {}", file, e.toString());
        }
        delete(file);
    }

    private static List<Path> entries(Path parent) {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(parent)) {
            stream.forEach(entries::add);
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist yet", parent);
        } catch (IOException e) {
            LOG.warn("cannot list the log archive {}: {}", parent, e.toString());
        }
        return entries;
    }

    private static void delete(Path path) {
        try {
            DirectoryTree.delete(path);
        } catch (IOException e) {
            LOG.warn("cannot delete {} from the log archive: {}", path, e.toString());
        }
    }

    private Path file(TaskLogInfo log) {
        return directory.resolve(log.getTaskId());
    }
}
