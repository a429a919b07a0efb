package org.skep.shell.frames;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** Encoded frames that wait to be sent. The buffer is reused, so that a large output allocates no memory. */
final class FrameBuffer extends ByteArrayOutputStream {

    private int lastFrameStart;

    void addFrame(char kind, byte[] content, int offset, int length) {
        lastFrameStart = count;
        writeBytes(Frames.of(kind, content, offset, 0).array());
        extendLastFrame(content, offset, length);
    }

    /** Like {@link #addFrame}, but extends the last frame if that frame has the same kind. */
    void addOutput(char kind, byte[] content, int offset, int length) {
        if (count > 0 && buf[lastFrameStart] == kind) {
            extendLastFrame(content, offset, length);
        } else {
            addFrame(kind, content, offset, length);
        }
    }

    private void extendLastFrame(byte[] content, int offset, int length) {
        write(content, offset, length);
        ByteBuffer.wrap(buf).putInt(lastFrameStart + 1, count - lastFrameStart - Frames.HEADER_SIZE);
    }

    /** Sends and removes all frames. */
    void drainTo(WritableByteChannel channel) throws IOException {
        ByteBuffer frames = ByteBuffer.wrap(buf, 0, count);
        while (frames.hasRemaining()) {
            channel.write(frames);
        }
        reset();
    }
}
