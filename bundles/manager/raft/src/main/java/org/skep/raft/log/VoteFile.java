package org.skep.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.skep.api.file.DurableFile;

/**
 * Stores the current term and vote. Two slots are overwritten alternately, so a torn write leaves the other slot
 * intact, and a full disk cannot block a write. Each slot has its own block, because a torn write can destroy a whole
 * block.
 */
final class VoteFile implements Closeable {

    private static final String FILE_NAME = "vote";
    private static final int SLOT_BYTES = 512;
    private static final int BLOCK_BYTES = 4096;
    private static final int HEADER_BYTES = 32;
    private static final int MAGIC = 0x534b5654;

    /**
     * The stored values.
     *
     * @param vote the encoded member that was voted for; empty if none
     */
    record Vote(long term, byte[] vote) {}

    /** @param position the slot's offset in the file */
    private record Slot(int position, long sequence, Vote vote) {}

    private final RandomAccessFile io;
    private int secondSlotOffset;

    private Slot newest;

    private VoteFile(RandomAccessFile io, int secondSlotOffset, Slot newest) {
        this.io = io;
        this.secondSlotOffset = secondSlotOffset;
        this.newest = newest;
    }

    static Path path(Path directory) {
        return directory.resolve(FILE_NAME);
    }

    static boolean exists(Path directory) {
        return Files.exists(path(directory));
    }

    static void create(Path directory, long term) throws IOException {
        ByteBuffer slots = ByteBuffer.allocate(2 * BLOCK_BYTES);
        slots.put(encode(new Slot(0, 1, new Vote(term, new byte[0]))));
        DurableFile.write(path(directory), slots.rewind());
    }

    static VoteFile open(Path directory) throws IOException {
        Path file = path(directory);
        RandomAccessFile io = new RandomAccessFile(file.toFile(), "rw");
        try {
            Slot newest = null;
            // Read all possible slot offsets, because older versions put the second slot directly after the first.
            for (int position : new int[] {0, SLOT_BYTES, BLOCK_BYTES}) {
                Slot slot = read(io, position);
                newest = newest == null || slot != null && slot.sequence() > newest.sequence() ? slot : newest;
            }
            if (newest == null) {
                throw new DamagedLogException(file, 0, "both copies of the term are damaged");
            }
            return new VoteFile(io, io.length() < 2 * BLOCK_BYTES ? SLOT_BYTES : BLOCK_BYTES, newest);
        } catch (IOException e) {
            io.close();
            throw e;
        }
    }

    /** Moves the second slot to its own block, if necessary and if there is disk space. */
    synchronized void migrateToSeparateBlocks() {
        if (secondSlotOffset == BLOCK_BYTES) {
            return;
        }
        try {
            io.seek(io.length());
            io.write(new byte[2 * BLOCK_BYTES - (int) io.length()]);
            io.getFD().sync();
            secondSlotOffset = BLOCK_BYTES;
        } catch (IOException e) {
            // The disk is probably full. Keep both slots in one block, and try again at the next start.
        }
    }

    private static Slot read(RandomAccessFile io, int position) throws IOException {
        if (io.length() < position + SLOT_BYTES) {
            return null;
        }
        byte[] bytes = new byte[SLOT_BYTES];
        io.seek(position);
        io.readFully(bytes);
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        int length = buffer.getInt(4);
        if (buffer.getInt(0) != MAGIC
                || length < 0
                || length > SLOT_BYTES - HEADER_BYTES
                || buffer.getInt(HEADER_BYTES - 4) != checksum(bytes)) {
            return null;
        }
        byte[] vote = new byte[length];
        buffer.get(HEADER_BYTES, vote);
        return new Slot(position, buffer.getLong(8), new Vote(buffer.getLong(16), vote));
    }

    private static byte[] encode(Slot slot) {
        byte[] vote = slot.vote().vote();
        ByteBuffer buffer = ByteBuffer.allocate(SLOT_BYTES);
        buffer.putInt(MAGIC)
                .putInt(vote.length)
                .putLong(slot.sequence())
                .putLong(slot.vote().term())
                .put(HEADER_BYTES, vote);
        return buffer.putInt(HEADER_BYTES - 4, checksum(buffer.array())).array();
    }

    /** Computes the checksum of the slot with its checksum field zeroed. */
    private static int checksum(byte[] slot) {
        byte[] bytes = slot.clone();
        ByteBuffer.wrap(bytes).putInt(HEADER_BYTES - 4, 0);
        return LogFrame.checksum(bytes, 0, bytes.length);
    }

    synchronized Vote current() {
        return newest.vote();
    }

    /** Durably replaces the term and vote. */
    synchronized void set(Vote vote) throws IOException {
        Slot next = new Slot(newest.position() < secondSlotOffset ? secondSlotOffset : 0, newest.sequence() + 1, vote);
        io.seek(next.position());
        io.write(encode(next));
        io.getFD().sync();
        newest = next;
    }

    @Override
    public void close() throws IOException {
        io.close();
    }
}
