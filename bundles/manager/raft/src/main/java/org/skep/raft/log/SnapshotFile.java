package org.skep.raft.log;

import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The snapshot file, which replaces the log up to {@code index}.
 *
 * @param index the index of the last included entry
 * @param lastRecord the last included entry, encrypted; a follower that is one entry behind still needs that entry
 * @param content the encrypted state, memory-mapped from the file
 */
record SnapshotFile(long index, LogRecord lastRecord, ByteBuffer content) {

    private static final String FILE_NAME = "snapshot";
    private static final long MAGIC = 0x534b4550534e4150L;
    private static final int HEADER_BYTES = 48;
    private static final int CHECKSUM_OFFSET = HEADER_BYTES - Integer.BYTES;
    private static final int CHUNK_BYTES = 64 << 10;

    static Path path(Path directory) {
        return directory.resolve(FILE_NAME);
    }

    /** Opens a stream for the encrypted content. {@link #complete} writes the header before it. */
    static OutputStream create(Path file, LogRecord lastRecord) throws IOException {
        Files.deleteIfExists(file);
        FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return Channels.newOutputStream(channel.position(HEADER_BYTES + lastRecord.data().length));
    }

    /** Writes the header and the last entry, and syncs the file. */
    static void complete(Path file, long index, LogRecord lastRecord) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            int contentOffset = HEADER_BYTES + lastRecord.data().length;
            ByteBuffer headerAndLastRecord = ByteBuffer.allocate(contentOffset)
                    .putLong(MAGIC)
                    .putLong(index)
                    .putLong(lastRecord.term())
                    .putLong(channel.size() - contentOffset)
                    .putInt(lastRecord.internal() ? 1 : 0)
                    .putInt(lastRecord.data().length)
                    .position(HEADER_BYTES)
                    .put(lastRecord.data());
            write(headerAndLastRecord.rewind(), channel, 0);
            write(ByteBuffer.allocate(Integer.BYTES).putInt(checksum(channel)).rewind(), channel, CHECKSUM_OFFSET);
            channel.force(true);
        }
    }

    private static void write(ByteBuffer bytes, FileChannel channel, int position) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes, position + bytes.position());
        }
    }

    /**
     * Computes the checksum of the whole file except the checksum field. The file is read, not memory-mapped, so that a
     * bad sector throws an exception instead of crashing the JVM.
     */
    private static int checksum(FileChannel channel) throws IOException {
        CRC32C crc = new CRC32C();
        update(crc, channel, 0, CHECKSUM_OFFSET);
        update(crc, channel, HEADER_BYTES, channel.size());
        return (int) crc.getValue();
    }

    private static void update(CRC32C crc, FileChannel channel, long from, long to) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        for (long at = from; at < to; at += chunk.limit()) {
            read(channel, at, chunk.clear().limit((int) Math.min(CHUNK_BYTES, to - at)));
            crc.update(chunk);
        }
    }

    /** Fills the buffer. */
    private static void read(FileChannel channel, long from, ByteBuffer to) throws IOException {
        while (to.hasRemaining()) {
            if (channel.read(to, from + to.position()) < 0) {
                throw new EOFException("the file was truncated while it was read");
            }
        }
        to.flip();
    }

    static Optional<SnapshotFile> find(Path directory) throws IOException {
        Path file = path(directory);
        return Files.exists(file) ? Optional.of(read(file)) : Optional.empty();
    }

    /** Verifies and memory-maps the file. Afterwards the file may be renamed or deleted, but not modified. */
    static SnapshotFile read(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
            if (channel.size() >= HEADER_BYTES) {
                read(channel, 0, header);
            }
            if (header.getLong(0) != MAGIC) {
                throw new DamagedLogException(file, 0, "it has an invalid snapshot header");
            }
            int lastRecordLength = header.getInt(36);
            long contentLength = header.getLong(24);
            if (lastRecordLength < 0
                    || contentLength < 0
                    || contentLength != channel.size() - HEADER_BYTES - lastRecordLength) {
                throw new DamagedLogException(file, 0, "it has the wrong length");
            }
            if (header.getInt(CHECKSUM_OFFSET) != checksum(channel)) {
                throw new DamagedLogException(file, 0, "it does not match its checksum");
            }
            ByteBuffer data = ByteBuffer.allocate(lastRecordLength);
            read(channel, HEADER_BYTES, data);
            return new SnapshotFile(
                    header.getLong(8),
                    new LogRecord(header.getLong(16), header.getInt(32) != 0, data.array()),
                    channel.map(MapMode.READ_ONLY, (long) HEADER_BYTES + lastRecordLength, contentLength));
        }
    }
}
