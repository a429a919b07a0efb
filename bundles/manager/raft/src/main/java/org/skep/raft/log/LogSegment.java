package org.skep.raft.log;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One file of the log. Not thread-safe.
 *
 * <p>Uses {@link RandomAccessFile} instead of a {@code FileChannel}, because interrupting one thread would close a
 * channel for all threads.
 */
final class LogSegment implements Closeable {

    static final int FILE_HEADER_BYTES = 32;
    private static final long MAGIC = 0x534b45504c4f4731L;
    private static final Pattern FILE_NAME_PATTERN = Pattern.compile("[0-9a-f]{16}\\.log");
    private static final int SECTOR_BYTES = 512;
    private static final long MAX_FRAME_BYTES = 4L << 20;
    private static final long MAX_MAPPING_BYTES = 1L << 30;
    /**
     * The number of zero bytes that are written ahead of the entries. A sync takes a third less time if the write does
     * not grow the file.
     */
    private static final int PREALLOCATE_BYTES = 256 << 10;

    /** A record's location in the file. */
    record RecordLocation(long term, boolean internal, long position, int length) {}

    private final Path file;
    private final RandomAccessFile io;
    private final long firstIndex;
    private final List<RecordLocation> locations = new ArrayList<>();
    /** The offset after the last valid frame. */
    private long end;
    /** The offset after the preallocated zeros. */
    private long preallocatedEnd;
    /** Whether the preallocated zeros stay in the file when it is closed. */
    private boolean hasReserve;
    /** A truncation was started and may not have reached the disk. */
    private boolean trimPending;

    private LogSegment(Path file, RandomAccessFile io, long firstIndex) {
        this.file = file;
        this.io = io;
        this.firstIndex = firstIndex;
        this.end = FILE_HEADER_BYTES;
    }

    private static boolean isSegment(Path file) {
        return FILE_NAME_PATTERN.matcher(file.getFileName().toString()).matches();
    }

    /** Parses the first index from the file name. */
    static long firstIndex(Path file) {
        return Long.parseUnsignedLong(file.getFileName().toString().substring(0, 16), 16);
    }

    private static Path segmentPath(Path directory, long firstIndex) {
        return directory.resolve(String.format("%016x.log", firstIndex));
    }

    /** Atomically creates or replaces the file, without entries. */
    static LogSegment create(LogFileWriter disk, Path directory, long firstIndex) throws IOException {
        Path file = segmentPath(directory, firstIndex);
        ByteBuffer header = ByteBuffer.allocate(FILE_HEADER_BYTES);
        header.putLong(MAGIC).putLong(firstIndex);
        header.putInt(FILE_HEADER_BYTES - 4, LogFrame.checksum(header.array(), 0, FILE_HEADER_BYTES - 4));
        disk.write(file, header.rewind());
        return open(file, /* isLast= */ false, 0);
    }

    /**
     * Atomically replaces the file with a copy that ends before the given entry, and returns the copy. The caller closes
     * this segment. Whole frames are copied from a mapping, because a segment may be larger than the heap.
     */
    LogSegment replaceWithEntriesBefore(long index, LogFileWriter disk) throws IOException {
        long firstInFrame = firstInFrame(index);
        long frameOffset = locate(firstInFrame).position() - LogFrame.RECORD_HEADER_BYTES - LogFrame.HEADER_BYTES;
        List<ByteBuffer> content = new ArrayList<>();
        try (FileChannel channel = FileChannel.open(file)) {
            for (long offset = 0; offset < frameOffset; offset += MAX_MAPPING_BYTES) {
                long size = Math.min(MAX_MAPPING_BYTES, frameOffset - offset);
                content.add(channel.map(FileChannel.MapMode.READ_ONLY, offset, size));
            }
        }
        List<LogRecord> keptInFrame = new ArrayList<>();
        for (long i = firstInFrame; i < index; i++) {
            keptInFrame.add(get(i));
        }
        if (!keptInFrame.isEmpty()) {
            content.add(LogFrame.encode(firstInFrame, keptInFrame));
        }
        disk.write(file, content.toArray(ByteBuffer[]::new));
        return open(file, /* isLast= */ false, 0);
    }

    /** Returns the first entry of an entry's frame. Only a record header separates the records within a frame. */
    private long firstInFrame(long index) {
        long first = index;
        while (first > firstIndex) {
            RecordLocation previous = locate(first - 1);
            if (locate(first).position() != previous.position() + previous.length() + LogFrame.RECORD_HEADER_BYTES) {
                break;
            }
            first--;
        }
        return first;
    }

    /**
     * Opens and verifies a whole segment file.
     *
     * @param isLast whether the file is the newest segment, the only segment that can end in a torn write
     * @param durableIndex entries up to this index were on disk before, so those entries cannot be part of a torn write
     */
    static LogSegment open(Path file, boolean isLast, long durableIndex) throws IOException {
        // "rwd" makes every write synchronous.
        RandomAccessFile io = new RandomAccessFile(file.toFile(), "rwd");
        try {
            LogSegment segment = new LogSegment(file, io, readFirstIndex(file, io));
            segment.scan(isLast, durableIndex);
            return segment;
        } catch (IOException | RuntimeException e) {
            io.close();
            throw e;
        }
    }

    private static long readFirstIndex(Path file, RandomAccessFile io) throws IOException {
        byte[] header = new byte[FILE_HEADER_BYTES];
        try {
            io.readFully(header);
        } catch (EOFException e) {
            throw new DamagedLogException(file, 0, "it is too short to be a log");
        }
        ByteBuffer buffer = ByteBuffer.wrap(header);
        long index = buffer.getLong(8);
        if (buffer.getLong(0) != MAGIC
                || buffer.getInt(FILE_HEADER_BYTES - 4) != LogFrame.checksum(header, 0, FILE_HEADER_BYTES - 4)) {
            throw new DamagedLogException(file, 0, "it has an invalid log header");
        }
        if (firstIndex(file) != index) {
            throw new DamagedLogException(file, 0, "it starts with entry " + index + ", which does not match its name");
        }
        return index;
    }

    private void scan(boolean isLast, long durableIndex) throws IOException {
        long fileSize = io.length();
        while (end < fileSize) {
            long next = nextIndex();
            String problem = scanFrame(fileSize);
            if (problem == null) {
                continue;
            }
            if (!isLast || next <= durableIndex || !isTornWrite(fileSize)) {
                throw new DamagedLogException(file, end, "entry " + next + " " + problem);
            }
            return;
        }
    }

    /** Reads the next frame. Returns a description of the problem, or null if the frame is valid. */
    private String scanFrame(long fileSize) throws IOException {
        if (fileSize - end < LogFrame.HEADER_BYTES) {
            return "is incomplete";
        }
        LogFrame.Header header = LogFrame.parseHeader(read(end, LogFrame.HEADER_BYTES));
        if (header == null) {
            return "has an invalid header";
        }
        if (header.firstIndex() != nextIndex()) {
            return "is followed by entry " + header.firstIndex() + " instead";
        }
        if (fileSize - end - LogFrame.HEADER_BYTES < header.length()) {
            return "is incomplete";
        }
        long payloadOffset = end + LogFrame.HEADER_BYTES;
        List<LogFrame.RecordLocation> found = LogFrame.locateRecords(header, read(payloadOffset, header.length()));
        if (found == null) {
            return "does not match its checksum";
        }
        add(payloadOffset, found);
        end = payloadOffset + header.length();
        return null;
    }

    private void add(long payloadOffset, List<LogFrame.RecordLocation> found) {
        for (LogFrame.RecordLocation location : found) {
            locations.add(new RecordLocation(
                    location.term(), location.internal(), payloadOffset + location.offset(), location.length()));
        }
    }

    /**
     * Returns whether the invalid frame at the end can be a torn write or preallocated space. A torn frame is always
     * the last frame, because each frame is synced before the next is written. A torn frame also lacks whole sectors or
     * the end of the frame; a complete frame that does not match its checksum was corrupted later.
     */
    private boolean isTornWrite(long fileSize) throws IOException {
        long remainingBytes = fileSize - end;
        if (remainingBytes < LogFrame.HEADER_BYTES) {
            return true;
        }
        LogFrame.Header header = LogFrame.parseHeader(read(end, LogFrame.HEADER_BYTES));
        if (header == null) {
            return hasEmptySector(end, end + LogFrame.HEADER_BYTES);
        }
        if (header.firstIndex() != nextIndex()) {
            return false;
        }
        long frameEnd = end + LogFrame.HEADER_BYTES + header.length();
        if (frameEnd > fileSize) {
            return true;
        }
        return isZero(frameEnd, fileSize) && hasEmptySector(end, frameEnd);
    }

    /** Returns whether any sector contains only zeros within this range. */
    private boolean hasEmptySector(long from, long to) throws IOException {
        long start = from;
        while (start < to) {
            long stop = Math.min(to, (start / SECTOR_BYTES + 1) * SECTOR_BYTES);
            if (isZero(start, stop)) {
                return true;
            }
            start = stop;
        }
        return false;
    }

    private boolean isZero(long from, long to) throws IOException {
        for (long start = from; start < to; start += PREALLOCATE_BYTES) {
            for (byte b : read(start, (int) Math.min(PREALLOCATE_BYTES, to - start))) {
                if (b != 0) {
                    return false;
                }
            }
        }
        return true;
    }

    private byte[] read(long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        io.seek(position);
        io.readFully(bytes);
        return bytes;
    }

    Path file() {
        return file;
    }

    long firstIndex() {
        return firstIndex;
    }

    long nextIndex() {
        return firstIndex + locations.size();
    }

    /** Returns the number of valid bytes. */
    long end() {
        return end;
    }

    boolean contains(long index) {
        return index >= firstIndex && index < nextIndex();
    }

    /** Returns how many bytes can be appended without free disk space. */
    long spareBytes() {
        return Math.max(0, preallocatedEnd - end);
    }

    /** Returns the unused part of the space that was requested with {@link #reserve}. */
    long reservedBytes() {
        return hasReserve ? Math.max(0, spareBytes() - PREALLOCATE_BYTES) : 0;
    }

    /** Preallocates at least this many bytes after the entries. A failure keeps the space that is already allocated. */
    void reserve(long bytes) throws IOException {
        hasReserve = true;
        long missing = bytes - spareBytes();
        if (missing <= 0) {
            return;
        }
        try {
            io.seek(end + spareBytes());
            io.write(new byte[Math.toIntExact(missing + PREALLOCATE_BYTES)]);
        } catch (IOException e) {
            // A nearly full disk may have had enough space without the extra zeros.
            if (io.length() - end < bytes) {
                throw e;
            }
        } finally {
            preallocatedEnd = io.length();
        }
    }

    void releaseReserve() throws IOException {
        if (hasReserve) {
            hasReserve = false;
            trim();
        }
    }

    /** Removes a torn write, but keeps preallocated space, which a full disk would not return. */
    void recover() throws IOException {
        long fileSize = io.length();
        if (fileSize > end && isZero(end, fileSize)) {
            // After a crash of the daemon, the last frame may be only in the page cache.
            io.getFD().sync();
            preallocatedEnd = fileSize;
            hasReserve = true;
        } else {
            trim();
        }
    }

    /** Durably truncates the file after the last valid frame. */
    void trim() throws IOException {
        if (trimPending || io.length() != end) {
            trimPending = true;
            io.setLength(end);
            io.getFD().sync();
            preallocatedEnd = end;
            trimPending = false;
        }
    }

    /**
     * Writes records durably. After a failure, only the records before {@link #nextIndex} are on disk, and the file
     * must be trimmed.
     */
    void append(List<LogRecord> records) throws IOException {
        int from = 0;
        while (from < records.size()) {
            int to = frameEnd(records, from);
            write(records.subList(from, to));
            from = to;
        }
    }

    /**
     * Returns the end index (exclusive) of the records for the next frame. A frame takes records up to the size limit,
     * but always at least one record.
     */
    private static int frameEnd(List<LogRecord> records, int from) {
        long bytes = 0;
        int endIndex = from;
        while (endIndex < records.size()
                && (endIndex == from || bytes + records.get(endIndex).data().length <= MAX_FRAME_BYTES)) {
            bytes += records.get(endIndex).data().length;
            endIndex++;
        }
        return endIndex;
    }

    /** Each frame is synced before the next is written, so that a torn write can be distinguished from corruption. */
    private void write(List<LogRecord> records) throws IOException {
        byte[] frame = LogFrame.encode(nextIndex(), records).array();
        boolean fits = end + frame.length <= preallocatedEnd;
        io.seek(end);
        io.write(fits ? frame : Arrays.copyOf(frame, frame.length + PREALLOCATE_BYTES));
        preallocatedEnd = fits ? preallocatedEnd : end + frame.length + PREALLOCATE_BYTES;
        long position = end + LogFrame.HEADER_BYTES;
        for (LogRecord record : records) {
            position += LogFrame.RECORD_HEADER_BYTES;
            int length = record.data().length;
            locations.add(new RecordLocation(record.term(), record.internal(), position, length));
            position += length;
        }
        end = position;
    }

    long term(long index) {
        return locate(index).term();
    }

    boolean internal(long index) {
        return locate(index).internal();
    }

    LogRecord get(long index) throws IOException {
        RecordLocation location = locate(index);
        return new LogRecord(location.term(), location.internal(), read(location.position(), location.length()));
    }

    private RecordLocation locate(long index) {
        return locations.get(Math.toIntExact(index - firstIndex));
    }

    @Override
    public void close() throws IOException {
        try (io) {
            if (preallocatedEnd > end && !hasReserve) {
                preallocatedEnd = end;
                io.setLength(end);
            }
        }
    }

    /** Returns the segment files of a log in index order. */
    static List<Path> files(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(LogSegment::isSegment).sorted().toList();
        }
    }
}
