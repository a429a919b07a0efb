package org.skep.shell.ssh;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.stream.IntStream;
import org.skep.shell.line.ScriptInput;

/**
 * The input of the prompt. Detects a file from {@code plink HOST < FILE} or {@code ssh -tt}, and then ends the prompt
 * without any input. A file has line feeds, whereas the Enter key sends a carriage return.
 */
final class ScriptDetector extends InputStream {

    private final ScriptInput input;
    private boolean started;
    private volatile boolean scripted;
    private volatile Optional<byte[]> file = Optional.empty();

    ScriptDetector(InputStream source) {
        input = new ScriptInput(source);
    }

    Optional<byte[]> file() {
        return file;
    }

    /** Whether the input has had a line feed or an end, which a keyboard does not send. */
    boolean isScripted() {
        return scripted;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (!started) {
            started = true;
            file = input.peekFile(start -> hasLineFeed(start, 0, start.length));
        }
        int count = file.isPresent() ? -1 : input.read(bytes, offset, length);
        if (count < 0 || hasLineFeed(bytes, offset, count)) {
            scripted = true;
        }
        return count;
    }

    private static boolean hasLineFeed(byte[] bytes, int offset, int length) {
        return IntStream.range(offset, offset + length).anyMatch(index -> bytes[index] == '\n');
    }

    @Override
    public void close() {
        input.close();
    }
}
