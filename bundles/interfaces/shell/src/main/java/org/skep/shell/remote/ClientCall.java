package org.skep.shell.remote;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * A request from the daemon to a remote client. The client sends one {@link Reply} for each call, in order.
 *
 * @param stream the number that the daemon has chosen for a transfer
 * @param content the data of {@link Operation#DATA}; otherwise the arguments, separated by zero bytes
 */
public record ClientCall(Operation operation, int stream, byte[] content) {

    /** The most data in one call or reply. Each chunk takes one round trip. */
    public static final int CHUNK_SIZE = 1 << 20;

    private static final int HEADER_SIZE = 5;

    /** The ordinal numbers are sent, so add new operations at the end. Paths have the form of {@link ClientPaths}. */
    public enum Operation {
        /** Succeeds if the path exists. */
        EXISTS,
        /** Returns the names in a directory, separated by zero bytes. The name of a directory ends with a slash. */
        LIST,
        /** Returns the value of a variable. */
        VARIABLE,
        /** Opens a loopback port that leads to the daemon's host and port, and returns the port's number. */
        FORWARD,
        /** Starts the download of a file. */
        READ,
        /**
         * Starts the download of a tar archive. The arguments are pairs of a path and its ignore rules, an empty
         * argument, and the files to leave out.
         */
        PACK,
        /** Returns the next chunk of a download. */
        NEXT,
        /** Starts the upload of a new file. */
        CREATE,
        /** Starts the upload of a tar archive with one file or directory, to be extracted at a path. */
        UNPACK,
        /** Appends a chunk to an upload. */
        DATA,
        /** Completes an upload. */
        COMMIT,
        /** Abandons a transfer. */
        CLOSE
    }

    public static ClientCall of(Operation operation, int stream, List<String> arguments) {
        return new ClientCall(operation, stream, String.join("\0", arguments).getBytes(StandardCharsets.UTF_8));
    }

    public static ClientCall decode(byte[] bytes) throws ProtocolException {
        if (bytes.length < HEADER_SIZE || Byte.toUnsignedInt(bytes[0]) >= Operation.values().length) {
            throw new ProtocolException("the daemon sent an unknown request: upgrade this client");
        }
        return new ClientCall(
                Operation.values()[bytes[0]],
                ByteBuffer.wrap(bytes).getInt(1),
                Arrays.copyOfRange(bytes, HEADER_SIZE, bytes.length));
    }

    @SuppressWarnings("EnumOrdinal") // The order is part of the protocol.
    public byte[] encode() {
        return ByteBuffer.allocate(HEADER_SIZE + content.length)
                .put((byte) operation.ordinal())
                .putInt(stream)
                .put(content)
                .array();
    }

    public List<String> arguments() {
        return List.of(new String(content, StandardCharsets.UTF_8).split("\0", -1));
    }

    /**
     * The result of a call. A chunk that is shorter than {@link #CHUNK_SIZE} ends its download.
     *
     * @param content the result, or the reason for {@link #FAILED}
     */
    public record Reply(char status, byte[] content) {

        public static final char OK = 'o';
        public static final char NOT_FOUND = 'n';
        public static final char EXISTS = 'e';
        public static final char FAILED = 'f';

        public static Reply of(char status, String text) {
            return new Reply(status, text.getBytes(StandardCharsets.UTF_8));
        }

        static Reply decode(byte[] bytes) throws ProtocolException {
            if (bytes.length == 0) {
                throw new ProtocolException("the client sent an empty reply");
            }
            return new Reply((char) bytes[0], Arrays.copyOfRange(bytes, 1, bytes.length));
        }

        public byte[] encode() {
            return ByteBuffer.allocate(1 + content.length)
                    .put((byte) status)
                    .put(content)
                    .array();
        }

        String text() {
            return new String(content, StandardCharsets.UTF_8);
        }
    }
}
