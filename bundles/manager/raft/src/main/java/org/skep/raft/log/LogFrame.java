package org.skep.raft.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The on-disk format of a frame: a batch of records that is written and synced together. The header has its own
 * checksum, so the length can be trusted even if the payload is damaged. The length shows whether more data follows,
 * which distinguishes a torn write from corruption.
 *
 * <pre>
 * header   magic:4 length:4 count:4 checksum of the payload:4 first index:8 zero:4 checksum of the header:4
 * payload  count times  term:8 internal:1 length:4 data
 * </pre>
 */
final class LogFrame {

    static final int HEADER_BYTES = 32;
    static final int RECORD_HEADER_BYTES = 13;
    private static final int MAGIC = 0x534b4651;
    private static final int HEADER_CHECKSUM_OFFSET = HEADER_BYTES - Integer.BYTES;

    private LogFrame() {}

    /** The fields of a valid header. */
    record Header(int length, int count, int checksum, long firstIndex) {}

    /** A record's location, relative to the start of the payload. */
    record RecordLocation(long term, boolean internal, int offset, int length) {}

    static ByteBuffer encode(long firstIndex, List<LogRecord> records) {
        int length = 0;
        for (LogRecord record : records) {
            length = Math.addExact(length, RECORD_HEADER_BYTES + record.data().length);
        }
        ByteBuffer frame = ByteBuffer.allocate(Math.addExact(HEADER_BYTES, length));
        frame.position(HEADER_BYTES);
        for (LogRecord record : records) {
            frame.putLong(record.term())
                    .put((byte) (record.internal() ? 1 : 0))
                    .putInt(record.data().length)
                    .put(record.data());
        }
        frame.putInt(0, MAGIC)
                .putInt(4, length)
                .putInt(8, records.size())
                .putInt(12, checksum(frame.array(), HEADER_BYTES, length))
                .putLong(16, firstIndex)
                .putInt(24, 0)
                .putInt(HEADER_CHECKSUM_OFFSET, checksum(frame.array(), 0, HEADER_CHECKSUM_OFFSET));
        return frame.rewind();
    }

    /** Parses a header. Returns null if it is invalid. */
    static Header parseHeader(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        if (buffer.getInt(0) != MAGIC
                || buffer.getInt(HEADER_CHECKSUM_OFFSET) != checksum(bytes, 0, HEADER_CHECKSUM_OFFSET)) {
            return null;
        }
        return new Header(buffer.getInt(4), buffer.getInt(8), buffer.getInt(12), buffer.getLong(16));
    }

    /** Returns the records' locations, or null if the payload does not match its checksum. */
    static List<RecordLocation> locateRecords(Header frameHeader, byte[] payload) {
        if (checksum(payload, 0, payload.length) != frameHeader.checksum()) {
            return null;
        }
        ByteBuffer buffer = ByteBuffer.wrap(payload);
        List<RecordLocation> locations = new ArrayList<>(frameHeader.count());
        for (int i = 0; i < frameHeader.count(); i++) {
            long term = buffer.getLong();
            boolean internal = buffer.get() != 0;
            int length = buffer.getInt();
            locations.add(new RecordLocation(term, internal, buffer.position(), length));
            buffer.position(buffer.position() + length);
        }
        return locations;
    }

    static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
