package org.skep.ingress.traffic;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.IoReasons;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's access log, in files that are named after the time of their creation. Appending never waits for the disk.
 * Thread-safe.
 */
final class AccessLog {

    static final Duration MAX_AGE = Duration.ofDays(7);
    static final long MAX_BYTES = 64 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(AccessLog.class);
    private static final long FILE_BYTES = 2 << 20;
    private static final Duration FILE_AGE = Duration.ofHours(6);
    private static final int MAX_PENDING_BYTES = 4 << 20;
    private static final int READ_BYTES = 256 << 10;

    private final Path directory;
    private final InstantSource clock;
    private final StringBuilder pending = new StringBuilder();
    private final AtomicLong dropped = new AtomicLong();

    /** The file to append to; 0 after a start or an error, because the last file may end within a line. */
    private long currentFile;

    private boolean failing;

    AccessLog(Path directory, InstantSource clock) {
        this.directory = directory;
        this.clock = clock;
    }

    /** Returns true for the first line since the last flush. */
    boolean append(Request request) {
        String line = request.toLine();
        synchronized (pending) {
            if (pending.length() > MAX_PENDING_BYTES) {
                dropped.incrementAndGet();
                return false;
            }
            return pending.append(line).append('\n').length() == line.length() + 1;
        }
    }

    boolean exists() {
        return Files.isDirectory(directory);
    }

    /** Returns how many lines were lost because the disk was slow or full. */
    long dropped() {
        return dropped.get();
    }

    /** Writes the pending lines, and applies the limits. */
    synchronized void flush() {
        String text;
        synchronized (pending) {
            text = pending.toString();
            pending.setLength(0);
            pending.trimToSize();
        }
        try {
            if (!text.isEmpty()) {
                write(text);
                failing = false;
            }
        } catch (IOException e) {
            currentFile = 0;
            dropped.addAndGet(text.lines().count());
            report(e);
        }
        try {
            trim();
        } catch (IOException e) {
            report(e);
        }
    }

    private void report(IOException cause) {
        if (!failing) {
            LOG.warn("Cannot write the access log in {}: {}", directory, IoReasons.of(cause));
        }
        failing = true;
    }

    private void write(String text) throws IOException {
        long now = clock.millis();
        if (now - currentFile > FILE_AGE.toMillis() || Files.size(file(currentFile)) >= FILE_BYTES) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            NavigableSet<Long> files = files();
            currentFile = files.isEmpty() ? now : Math.max(now, files.last() + 1);
        }
        Files.writeString(
                file(currentFile),
                text,
                StandardCharsets.ISO_8859_1,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private void trim() throws IOException {
        long bytes = 0;
        for (long id : files().descendingSet()) {
            bytes += Files.size(file(id));
            if (bytes > MAX_BYTES || clock.millis() - id > MAX_AGE.toMillis()) {
                Files.delete(file(id));
            }
        }
    }

    synchronized void delete() throws IOException {
        flush();
        currentFile = 0;
        DirectoryTree.delete(directory);
    }

    private Path file(long id) {
        return directory.resolve(id + ".log");
    }

    private NavigableSet<Long> files() throws IOException {
        if (!Files.isDirectory(directory)) {
            return new TreeSet<>();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.matches("[0-9]{1,18}\\.log"))
                    .map(name -> Long.valueOf(name.substring(0, name.indexOf('.'))))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    /** Returns the last matching requests, and the position after the last line. */
    LogQuery.Page tail(LogFilter filter, int count) throws IOException {
        flush();
        Deque<Request> found = new ArrayDeque<>();
        Optional<LogQuery.Position> end = Optional.empty();
        for (long id : files().descendingSet()) {
            String text = read(id, 0, Integer.MAX_VALUE, Instant.EPOCH);
            end = end.or(() -> Optional.of(new LogQuery.Position(id, text.length())));
            List<Request> matches = matches(text, filter);
            for (int i = matches.size() - 1; i >= 0 && found.size() < count; i--) {
                found.addFirst(matches.get(i));
            }
            if (found.size() == count || id < filter.since().toEpochMilli()) {
                break;
            }
        }
        return new LogQuery.Page(List.copyOf(found), end.orElse(LogQuery.Position.START), false);
    }

    /** Returns the matching requests in the next part of the log. */
    LogQuery.Page after(LogFilter filter, LogQuery.Position position) throws IOException {
        flush();
        NavigableSet<Long> files = files();
        for (long id : files.tailSet(position.file(), true)) {
            long offset = id == position.file() ? position.offset() : 0;
            String text = read(id, offset, READ_BYTES, filter.since());
            if (!text.isEmpty()) {
                boolean more = id != files.last() || text.length() > READ_BYTES / 2;
                return new LogQuery.Page(
                        matches(text, filter), new LogQuery.Position(id, offset + text.length()), more);
            }
        }
        return new LogQuery.Page(List.of(), position, false);
    }

    private static List<Request> matches(String text, LogFilter filter) {
        return text.lines()
                .flatMap(line -> Request.fromLine(line).stream())
                .filter(filter::matches)
                .toList();
    }

    /** Returns whole lines, or nothing if the file was last written before a time or has been deleted. */
    private String read(long id, long offset, int limit, Instant since) throws IOException {
        try (InputStream in = Channels.newInputStream(FileChannel.open(file(id)).position(offset))) {
            if (Files.getLastModifiedTime(file(id)).toInstant().isBefore(since)) {
                return "";
            }
            String text = new String(in.readNBytes(limit), StandardCharsets.ISO_8859_1);
            return text.substring(0, text.lastIndexOf('\n') + 1);
        } catch (NoSuchFileException e) {
            return "";
        }
    }
}
