package org.skep.shell.frames;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import org.skep.shell.remote.ClientCall;

/**
 * The frame format of the local socket and of {@code skep -H}, in both directions: a type letter, a four-byte length and the content.
 *
 * <p>The client starts with {@link #REQUEST}. After that, the client sends one {@link #INPUT} frame each time the
 * server requests input. A command that reads nothing therefore leaves standard input to the calling script, and a
 * command that reads slowly is not flooded.
 */
public final class Frames {

    /** From the client: see {@link ClientRequest}. */
    public static final char REQUEST = 'r';

    /** From the client: the name of a signal. */
    public static final char SIGNAL = 's';

    /** From the client: the new columns and rows of its window. */
    public static final char WINDOW = 'w';

    /** To the client: a request for input. From the client: the input, which is empty at the end of input. */
    public static final char INPUT = 'i';

    /** To the client: data for its standard output. */
    public static final char OUTPUT = 'o';

    /** To the client: data for its standard error. */
    public static final char ERRORS = 'e';

    /**
     * To the client: the terminal mode, {@code raw}, {@code hidden} (no echo), or empty to restore the original mode.
     */
    public static final char TERMINAL = 't';

    /** To the client: {@code 1} when an interactive command starts, {@code 0} when it ends. */
    public static final char BUSY = 'b';

    /** To the client: the exit status. */
    public static final char EXIT = 'x';

    /** To a remote client, as the first frame: the name of a {@code NodeKindSource.Kind}. */
    public static final char HELLO = 'h';

    /** To a remote client: a {@link ClientCall}. From the client: the reply. */
    public static final char CALL = 'c';

    /** The largest content of any frame except a local client's request. */
    public static final int MAX_SIZE = ClientCall.CHUNK_SIZE + 64;

    static final int HEADER_SIZE = 5;

    private Frames() {}

    public record Frame(char kind, byte[] content) {}

    /**
     * Waits for the next frame.
     *
     * @param maxLength the maximum content length
     * @throws EOFException if the peer has disconnected
     */
    public static Frame read(ReadableByteChannel channel, int maxLength) throws IOException {
        ByteBuffer header = readFully(channel, ByteBuffer.allocate(HEADER_SIZE));
        char kind = (char) header.get();
        int length = header.getInt();
        if (length < 0 || length > maxLength) {
            throw new ProtocolException("a frame of " + Integer.toUnsignedLong(length) + " bytes is too large");
        }
        return new Frame(kind, readFully(channel, ByteBuffer.allocate(length)).array());
    }

    private static ByteBuffer readFully(ReadableByteChannel channel, ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining()) {
            if (channel.read(buffer) < 0) {
                throw new EOFException();
            }
        }
        return buffer.flip();
    }

    public static ByteBuffer of(char kind, byte[] content, int offset, int length) {
        return ByteBuffer.allocate(HEADER_SIZE + length)
                .put((byte) kind)
                .putInt(length)
                .put(content, offset, length)
                .flip();
    }
}
