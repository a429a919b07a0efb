package org.skep.dashboard;

import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.skep.api.SkepException;
import org.skep.api.command.Session;

/** The size and keyboard input of a terminal in the browser. */
final class WebTerminal implements Session.Screen {

    /** The maximum number of input chunks, one per HTTP request, that can wait for the command to read them. */
    private static final int MAX_PENDING_INPUTS = 64;

    private final BlockingQueue<byte[]> pendingInput = new ArrayBlockingQueue<>(MAX_PENDING_INPUTS);
    private final InputStream input = new TerminalInput();
    private volatile int columns;
    private volatile int rows;
    private volatile Runnable resizeListener = () -> {};

    WebTerminal(int columns, int rows) {
        this.columns = columns;
        this.rows = rows;
    }

    InputStream input() {
        return input;
    }

    void sendInput(byte[] chunk) {
        if (chunk.length > 0 && !pendingInput.offer(chunk)) {
            throw SkepException.state("BUSY", "cannot send input: the command is not reading its standard input", "");
        }
    }

    void resize(int newColumns, int newRows) {
        columns = newColumns;
        rows = newRows;
        resizeListener.run();
    }

    @Override
    public int width() {
        return columns;
    }

    @Override
    public int height() {
        return rows;
    }

    @Override
    public boolean colour() {
        return true;
    }

    /** Returns the raw keyboard input. The listener is called on each resize until the result is closed. */
    @Override
    public Session.Keys raw(Runnable listener) {
        resizeListener = listener;
        return new Session.Keys() {
            @Override
            public InputStream in() {
                return input;
            }

            @Override
            public void close() {
                resizeListener = () -> {};
            }
        };
    }

    /** The keyboard input, in order. This stream never reaches end of file. */
    private final class TerminalInput extends InputStream {

        private byte[] chunk = {};
        private int position;

        @Override
        public int read() throws InterruptedIOException {
            byte[] one = new byte[1];
            read(one, 0, 1);
            return one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws InterruptedIOException {
            if (length == 0) {
                return 0;
            }
            try {
                while (position == chunk.length) {
                    chunk = pendingInput.take();
                    position = 0;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for terminal input");
            }
            int count = Math.min(length, chunk.length - position);
            System.arraycopy(chunk, position, target, offset, count);
            position += count;
            return count;
        }
    }
}
