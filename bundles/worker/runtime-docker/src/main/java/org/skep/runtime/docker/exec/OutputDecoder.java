package org.skep.runtime.docker.exec;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.skep.api.runtime.LogSink;

/**
 * Decodes the output of an exec or attach session. A terminal's output is raw. Otherwise the engine multiplexes stdout
 * and stderr in frames, whose header holds the stream type, padding and the length.
 *
 * <p>Frames of one stream that arrive together become one chunk, because each chunk passes through several threads.
 */
final class OutputDecoder {

    private static final int MAX_CHUNK_BYTES = 256 << 10;
    private static final int HEADER_BYTES = 8;
    private static final int LENGTH_OFFSET = 4;
    private static final int STDERR_STREAM_TYPE = 2;

    private final boolean terminal;
    private final BiConsumer<LogSink.Stream, byte[]> output;
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    private final byte[] buffer = new byte[MAX_CHUNK_BYTES];

    private LogSink.Stream stream = LogSink.Stream.STDOUT;
    private long frameBytesLeft;

    /** The output at the start of the buffer, from which the headers have been removed. */
    private int decodedBytes;

    /** @param output may block */
    OutputDecoder(boolean terminal, BiConsumer<LogSink.Stream, byte[]> output) {
        this.terminal = terminal;
        this.output = output;
        frameBytesLeft = terminal ? Long.MAX_VALUE : 0;
    }

    /** Reads until the end of the input. */
    void read(InputStream in) throws IOException {
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            decode(count);
            flush();
        }
        if (!terminal && (frameBytesLeft > 0 || header.position() > 0)) {
            throw new EOFException("the output ended within a frame");
        }
    }

    private void decode(int count) {
        int position = 0;
        while (position < count) {
            if (frameBytesLeft == 0) {
                addToHeader(buffer[position++]);
            } else {
                int length = (int) Math.min(frameBytesLeft, count - position);
                System.arraycopy(buffer, position, buffer, decodedBytes, length);
                position += length;
                decodedBytes += length;
                frameBytesLeft -= length;
            }
        }
    }

    private void addToHeader(byte next) {
        if (header.put(next).hasRemaining()) {
            return;
        }
        LogSink.Stream frameStream =
                header.get(0) == STDERR_STREAM_TYPE ? LogSink.Stream.STDERR : LogSink.Stream.STDOUT;
        if (frameStream != stream) {
            flush();
            stream = frameStream;
        }
        frameBytesLeft = Integer.toUnsignedLong(header.getInt(LENGTH_OFFSET));
        header.clear();
    }

    private void flush() {
        if (decodedBytes > 0) {
            output.accept(stream, Arrays.copyOf(buffer, decodedBytes));
            decodedBytes = 0;
        }
    }
}
