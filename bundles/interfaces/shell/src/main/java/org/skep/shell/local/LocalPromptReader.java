package org.skep.shell.local;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import org.skep.shell.line.LineInput;
import org.skep.shell.session.PromptReader;

/**
 * Reads answers to prompts from the terminal of a local client. The kernel's line discipline handles echo and line
 * editing.
 */
record LocalPromptReader(FrameSender sender, InputStream in, PrintStream err) implements PromptReader {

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
