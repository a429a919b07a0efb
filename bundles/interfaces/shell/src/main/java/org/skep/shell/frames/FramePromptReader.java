package org.skep.shell.frames;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.skep.shell.line.LineInput;
import org.skep.shell.session.PromptReader;

/**
 * Reads answers to prompts from the terminal of a client. The kernel's line discipline handles echo and line
 * editing.
 */
record FramePromptReader(FrameSender sender, InputStream in, PrintStream err) implements PromptReader {

    /** Exceeds the size of any secret, so the command rejects a value that has reached this limit. */
    private static final int MAX_HIDDEN_BYTES = 8 << 20;

    @Override
    public String readHidden(String question) throws InterruptedException {
        sender.send(Frames.TERMINAL, "hidden");
        try {
            return readVisible(question);
        } finally {
            sender.send(Frames.TERMINAL, "");
            // Echo was off, so the terminal did not show the line break.
            err.print("\n");
        }
    }

    /** Only Ctrl-D ends the input, because the system's shell would run the rest of a pasted text. */
    @Override
    public InputStream readInput(boolean hidden) throws InterruptedException {
        if (hidden) {
            sender.send(Frames.TERMINAL, "hidden");
        }
        err.print("Type or paste the " + (hidden ? "hidden value" : "input") + ", and end it with Ctrl-D.\n");
        if (!hidden) {
            return new FilterInputStream(in) {
                @Override
                public void close() {}
            };
        }
        try {
            // ISO 8859-1 keeps all bytes. As at the prompt, one line loses its line break.
            String value = new String(in.readNBytes(MAX_HIDDEN_BYTES), StandardCharsets.ISO_8859_1);
            return new ByteArrayInputStream(
                    value.replaceFirst("\\A([^\n]*+)\n++\\z", "$1").getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw new InterruptedException();
        } finally {
            sender.send(Frames.TERMINAL, "");
        }
    }

    @Override
    public String readVisible(String question) throws InterruptedException {
        err.print(question);
        try {
            return new LineInput(in).next();
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            return null;
        }
    }
}
