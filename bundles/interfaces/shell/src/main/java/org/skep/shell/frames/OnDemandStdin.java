package org.skep.shell.frames;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/** The client's standard input. Data is requested from the client only when a command reads. */
public final class OnDemandStdin extends InputStream {

    private static final byte[] END_OF_INPUT = {};

    private final FrameSender sender;
    private final BlockingQueue<byte[]> responses = new ArrayBlockingQueue<>(1);
    private byte[] content = END_OF_INPUT;
    private int position;
    private boolean requested;
    private boolean ended;
    private volatile boolean disconnected;

    OnDemandStdin(FrameSender sender) {
        this.sender = sender;
    }

    /** Accepts the client's response to one input request. */
    void onInput(byte[] input) throws ProtocolException {
        if (!responses.offer(input)) {
            throw new ProtocolException("the client sent input that was not requested");
        }
    }

    /** Makes reads fail, because the input of a client that has disconnected may be incomplete. */
    void disconnect() {
        disconnected = true;
        responses.offer(END_OF_INPUT);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public synchronized int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (position == content.length && !ended) {
            requestInput();
        }
        if (ended) {
            return -1;
        }
        int count = Math.min(length, content.length - position);
        System.arraycopy(content, position, bytes, offset, count);
        position += count;
        return count;
    }

    private void requestInput() throws IOException {
        if (!requested) {
            sender.send(Frames.INPUT, "");
            requested = true;
        }
        try {
            content = disconnected ? END_OF_INPUT : responses.take();
        } catch (InterruptedException e) {
            throw new InterruptedIOException("interrupted while waiting for client input");
        }
        requested = false;
        position = 0;
        if (disconnected && content.length == 0) {
            throw new InterruptedIOException("the client has disconnected");
        }
        ended = content.length == 0;
    }

    @Override
    public synchronized int available() {
        return content.length - position;
    }
}
