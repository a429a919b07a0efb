package org.skep.volumes.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;

/** Makes a file equal to another file by writing only the blocks that differ. Used by one thread. */
final class BlockCopier {
    /** Two blocks fit into the processor's cache. */
    private static final int BLOCK_BYTES = 128 << 10;

    private static final int MAX_READERS = 4;

    /** A reader compares every n-th block. */
    private record Reader(int index, ByteBuffer expected, ByteBuffer found) {}

    private final List<Reader> readers = IntStream.range(
                    0, Math.min(MAX_READERS, Runtime.getRuntime().availableProcessors()))
            .mapToObj(index ->
                    new Reader(index, ByteBuffer.allocateDirect(BLOCK_BYTES), ByteBuffer.allocateDirect(BLOCK_BYTES)))
            .toList();

    void copyDifferences(Path file, Path copy) throws IOException {
        try (FileChannel source = FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
                FileChannel target = FileChannel.open(copy, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long size = source.size();
            if (target.truncate(size).size() < size) {
                // The new part is a hole, which only the blocks with data fill.
                target.write(ByteBuffer.allocate(1), size - 1);
            }
            readers.parallelStream().forEach(reader -> copyBlocks(reader, source, target, size));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void copyBlocks(Reader reader, FileChannel source, FileChannel target, long size) {
        try {
            for (long position = (long) reader.index() * BLOCK_BYTES;
                    position < size;
                    position += (long) readers.size() * BLOCK_BYTES) {
                ByteBuffer block = read(source, position, reader.expected());
                if (block.mismatch(read(target, position, reader.found())) >= 0) {
                    while (block.hasRemaining()) {
                        target.write(block, position + block.position());
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ByteBuffer read(FileChannel file, long position, ByteBuffer block) throws IOException {
        block.clear();
        boolean ended = false;
        while (block.hasRemaining() && !ended) {
            ended = file.read(block, position + block.position()) < 0;
        }
        return block.flip();
    }
}
