package org.skep.http.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.skep.http.Connection;

/** An in-memory connection with the test as its client. Each piece that the test sends is returned by one read. */
final class MemoryConnection implements Connection {

    private static final byte[] END = {};

    private final BlockingQueue<byte[]> pieces = new LinkedBlockingQueue<>();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private byte[] rest = END;
    private volatile boolean waitingForInput;
    private volatile boolean outputEnded;
    private volatile boolean closed;

    /** Returns a connection whose client sends these pieces and then ends its output. */
    static MemoryConnection withInput(String... pieces) {
        MemoryConnection connection = new MemoryConnection();
        for (String piece : pieces) {
            connection.send(piece);
        }
        connection.send("");
        return connection;
    }

    /** @param piece empty to end the input */
    void send(String piece) {
        pieces.add(piece.getBytes(StandardCharsets.ISO_8859_1));
    }

    String response() {
        return written.toString(StandardCharsets.UTF_8);
    }

    /** Returns whether the server has read all input and is waiting for more. */
    boolean waitingForInput() {
        return waitingForInput;
    }

    boolean outputEnded() {
        return outputEnded;
    }

    boolean closed() {
        return closed;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        try {
            waitingForInput = rest.length == 0 && pieces.isEmpty();
            byte[] next = rest.length > 0 ? rest : pieces.take();
            waitingForInput = false;
            if (closed) {
                throw new IOException("closed");
            }
            int count = Math.min(length, next.length);
            System.arraycopy(next, 0, buffer, offset, count);
            rest = new byte[next.length - count];
            System.arraycopy(next, count, rest, 0, rest.length);
            return next.length == 0 ? -1 : count;
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void write(byte[] buffer, int offset, int length) throws IOException {
        if (closed || outputEnded) {
            throw new IOException("closed");
        }
        written.write(buffer, offset, length);
    }

    @Override
    public void endOutput() {
        outputEnded = true;
    }

    @Override
    public void close() {
        closed = true;
        pieces.add(END);
    }
}
