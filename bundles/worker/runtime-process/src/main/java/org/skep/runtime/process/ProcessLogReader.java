package org.skep.runtime.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;

/**
 * Reads the supervisor's log files. Each line is {@code TIME SK TEXT}, where S is {@code o} or {@code e} for the
 * stream, and K is {@code F} for a full line or {@code P} for a partial one. Files are numbered, and a file is complete
 * once the next one exists.
 */
final class ProcessLogReader {

    private static final int BUFFER_BYTES = 1 << 16;

    private final TaskDirectory directory;
    private final LogOptions options;
    private Path file;
    private InputStream input;
    private byte[] partialLine = new byte[0];

    private record Line(Instant time, LogSink.Stream stream, byte[] data) {}

    ProcessLogReader(TaskDirectory directory, LogOptions options) {
        this.directory = directory;
        this.options = options;
    }

    /** Sends the existing lines, limited by the tail option. */
    void readExisting(LogSink sink) throws IOException, InterruptedException {
        if (options.tail() < 0) {
            readNew(sink);
            return;
        }
        Map<Path, Long> toSkip = countLinesBeforeTail();
        AtomicLong linesLeftToSend = new AtomicLong(options.follow() ? Long.MAX_VALUE : options.tail());
        read(line -> {
            // Count down the file's lines to skip. A negative count means that the line is part of the tail.
            if (toSkip.merge(file, -1L, Long::sum) < 0 && linesLeftToSend.getAndDecrement() > 0) {
                send(line, sink);
            }
        });
    }

    /** Counts the lines to skip in each file. A separate pass is needed, because the tail may not fit in memory. */
    private Map<Path, Long> countLinesBeforeTail() throws IOException, InterruptedException {
        Map<Path, Long> lines = new TreeMap<>();
        ProcessLogReader countingReader = new ProcessLogReader(directory, options);
        try {
            countingReader.read(line -> lines.merge(countingReader.file, 1L, Long::sum));
        } finally {
            countingReader.close();
        }
        long toSkip = lines.values().stream().mapToLong(Long::longValue).sum() - options.tail();
        for (Map.Entry<Path, Long> file : lines.entrySet()) {
            long skipInFile = Math.max(0, Math.min(toSkip, file.getValue()));
            file.setValue(skipInFile);
            toSkip -= skipInFile;
        }
        return lines;
    }

    /** Sends the lines that were written since the last read. */
    void readNew(LogSink sink) throws IOException, InterruptedException {
        read(line -> send(line, sink));
    }

    void close() throws IOException {
        if (input != null) {
            input.close();
        }
    }

    private static void send(Line line, LogSink sink) {
        sink.line(line.time(), line.stream(), line.data());
    }

    private void read(Consumer<Line> lines) throws IOException, InterruptedException {
        do {
            drain(lines);
        } while (openNextFile(lines));
    }

    /** Switches to the next file, if there is one, after reading the last lines of the current file. */
    private boolean openNextFile(Consumer<Line> lines) throws IOException, InterruptedException {
        Optional<Path> nextFile = findNextFile();
        if (nextFile.isEmpty()) {
            return false;
        }
        drain(lines);
        close();
        partialLine = new byte[0];
        file = nextFile.get();
        try {
            input = Files.newInputStream(file);
        } catch (NoSuchFileException e) {
            // The file was rotated away before it could be read. Continue with the next one.
            input = null;
        }
        return true;
    }

    private Optional<Path> findNextFile() throws IOException {
        List<Path> files = directory.logs();
        return files.stream()
                .filter(candidate -> file == null || candidate.compareTo(file) > 0)
                .findFirst();
    }

    private void drain(Consumer<Line> lines) throws IOException, InterruptedException {
        if (input == null) {
            return;
        }
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = input.read(buffer); count > 0; count = input.read(buffer)) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            byte[] data = Arrays.copyOf(partialLine, partialLine.length + count);
            System.arraycopy(buffer, 0, data, partialLine.length, count);
            partialLine = emitCompleteLines(data, lines);
        }
    }

    private byte[] emitCompleteLines(byte[] data, Consumer<Line> lines) {
        int from = 0;
        for (int at = 0; at < data.length; at++) {
            if (data[at] == '\n') {
                parse(data, from, at).filter(this::isSelected).ifPresent(lines);
                from = at + 1;
            }
        }
        return Arrays.copyOfRange(data, from, data.length);
    }

    private boolean isSelected(Line line) {
        return (line.stream() == LogSink.Stream.STDOUT ? options.stdout() : options.stderr())
                && !line.time().isBefore(options.since());
    }

    /** Parses one line. Returns empty for a malformed line, such as a line that was truncated by a full disk. */
    private static Optional<Line> parse(byte[] data, int from, int to) {
        int space = from;
        while (space < to && data[space] != ' ') {
            space++;
        }
        // Skip the space, the stream letter, the F or P, and the second space.
        int textStart = space + 4;
        if (textStart > to) {
            return Optional.empty();
        }
        try {
            Instant time = Instant.parse(new String(data, from, space - from, StandardCharsets.US_ASCII));
            LogSink.Stream stream = data[space + 1] == 'o' ? LogSink.Stream.STDOUT : LogSink.Stream.STDERR;
            boolean full = data[space + 2] == 'F';
            return Optional.of(new Line(time, stream, Arrays.copyOfRange(data, textStart, full ? to + 1 : to)));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
