package org.skep.doctor;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.NodeConfig;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads this daemon's log in chunks, across the rotated files. */
@Component(service = {DaemonLog.class, NodeQueryHandler.class})
public final class DaemonLog implements NodeQueryHandler<DaemonLog.Request, DaemonLog.Chunk> {

    private static final Logger LOG = LoggerFactory.getLogger(DaemonLog.class);
    private static final NodeQuery<Request, Chunk> QUERY = new NodeQuery<>("log", Request.class, Chunk.class);
    private static final Pattern FILE_NAME = Pattern.compile("skepd\\.log(\\.\\d)?");
    private static final int CHUNK_BYTES = 512 << 10;

    /** @param file identifies the file also after a rotation has renamed the file */
    public record Position(String file, long offset) {}

    /**
     * @param position where to continue; empty to start at the first of the selected lines
     * @param tail the number of lines at the end of the log; negative for all
     */
    public record Request(Optional<Position> position, Instant since, long tail) {

        static Request first(Instant since, long tail) {
            return new Request(Optional.empty(), since, tail);
        }

        Request after(Chunk chunk) {
            return new Request(Optional.of(chunk.next()), since, tail);
        }
    }

    /** @param more whether the log has further lines now */
    public record Chunk(String text, Position next, boolean more) {}

    private record LogFile(Path path, String key, long size) {}

    private final Path directory;

    @Activate
    public DaemonLog(@Reference NodeConfig config) {
        this(config.stateDir().resolve("log"));
    }

    DaemonLog(Path directory) {
        this.directory = directory;
    }

    @Override
    public NodeQuery<Request, Chunk> query() {
        return QUERY;
    }

    @Override
    public Chunk handle(Request request) throws IOException {
        while (true) {
            List<LogFile> files = list();
            try {
                Chunk chunk = read(
                        files,
                        request.position().isPresent() ? request.position().get() : start(files, request));
                if (keys(files).equals(keys(list()))) {
                    return chunk;
                }
            } catch (NoSuchFileException e) {
                LOG.debug("Reading the log again, because a rotation has renamed {}", e.getFile());
            }
        }
    }

    private static List<String> keys(List<LogFile> files) {
        return files.stream().map(LogFile::key).toList();
    }

    /** Returns the files, oldest first. */
    private List<LogFile> list() throws IOException {
        List<LogFile> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path path : entries.sorted(Comparator.reverseOrder()).toList()) {
                if (FILE_NAME.matcher(path.getFileName().toString()).matches() && Files.exists(path)) {
                    BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
                    files.add(new LogFile(path, String.valueOf(attributes.fileKey()), attributes.size()));
                }
            }
        }
        if (files.isEmpty()) {
            throw new IOException(directory + " has no skepd.log");
        }
        return files;
    }

    /** Scans the files from the newest to the oldest, until enough lines are found. */
    private static Position start(List<LogFile> files, Request request) throws IOException {
        LogFile newest = files.getLast();
        Position start = new Position(newest.key(), newest.size());
        long missing = request.tail() < 0 ? Long.MAX_VALUE : request.tail();
        for (int i = files.size() - 1; i >= 0 && missing > 0; i--) {
            long[] offsets = lineOffsets(files.get(i), request.since());
            int count = (int) Math.min(missing, offsets.length);
            if (count > 0) {
                start = new Position(files.get(i).key(), offsets[offsets.length - count]);
            }
            missing = files.get(i).size() > 0 && (count == 0 || offsets[0] > 0) ? 0 : missing - count;
        }
        return start;
    }

    /** Returns the offsets of the first line that was logged since the given time, and of all later lines. */
    private static long[] lineOffsets(LogFile file, Instant since) throws IOException {
        LongStream.Builder offsets = LongStream.builder();
        boolean selected = !since.isAfter(Instant.EPOCH);
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file.path()))) {
            StringBuilder line = new StringBuilder();
            long lineStart = 0;
            for (long offset = 0; offset < file.size(); offset++) {
                int next = in.read();
                if (next == '\n') {
                    selected = selected || isSince(line, since);
                    if (selected) {
                        offsets.add(lineStart);
                    }
                    line.setLength(0);
                    lineStart = offset + 1;
                } else if (!selected) {
                    line.append((char) next);
                }
            }
        }
        return offsets.build().toArray();
    }

    /** The lines of a stack trace have no timestamp. */
    private static boolean isSince(StringBuilder line, Instant since) {
        try {
            int end = line.indexOf(" ");
            return end > 0
                    && !OffsetDateTime.parse(line.substring(0, end)).toInstant().isBefore(since);
        } catch (DateTimeParseException e) {
            return false;
        }
    }

    private static Chunk read(List<LogFile> files, Position position) throws IOException {
        int found = keys(files).indexOf(position.file());
        int index = Math.max(0, found);
        LogFile file = files.get(index);
        long offset = found < 0 || position.offset() > file.size() ? 0 : position.offset();
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file.path())) {
            in.skipNBytes(offset);
            bytes = in.readNBytes(CHUNK_BYTES);
        }
        boolean full = bytes.length == CHUNK_BYTES;
        if (!full && index < files.size() - 1) {
            return new Chunk(
                    text(bytes, bytes.length), new Position(files.get(index + 1).key(), 0), true);
        }
        // The last line may be incomplete.
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] != '\n') {
            length--;
        }
        length = length == 0 && full ? bytes.length : length;
        return new Chunk(text(bytes, length), new Position(file.key(), offset + length), full);
    }

    /** The log can contain users' text, which must not control the reader's terminal. */
    private static String text(byte[] bytes, int length) {
        return new String(bytes, 0, length, StandardCharsets.UTF_8).replaceAll("[\\p{Cc}&&[^\\n\\t]]", "?");
    }
}
