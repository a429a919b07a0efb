package org.skep.shell.channel;

import java.io.IOException;
import java.io.InputStream;
import java.util.EnumSet;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.InputFlag;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Attributes.OutputFlag;
import org.jline.terminal.Terminal;
import org.jline.utils.NonBlockingInputStream;
import org.skep.api.command.Session;

/** Puts a terminal in raw mode until closed, for a program that has its own line discipline. */
final class RawTerminalInput implements Session.Keys {

    private final Terminal terminal;
    private final Attributes savedAttributes;
    private final Terminal.SignalHandler savedResizeHandler;

    RawTerminalInput(Terminal terminal, Runnable onResize) {
        this.terminal = terminal;
        savedAttributes = terminal.getAttributes();
        Attributes raw = new Attributes(savedAttributes);
        raw.setLocalFlags(EnumSet.of(LocalFlag.ICANON, LocalFlag.ISIG, LocalFlag.IEXTEN, LocalFlag.ECHO), false);
        raw.setInputFlags(EnumSet.of(InputFlag.ICRNL, InputFlag.INLCR, InputFlag.IXON), false);
        raw.setOutputFlag(OutputFlag.OPOST, false);
        terminal.setAttributes(raw);
        savedResizeHandler = terminal.handle(Terminal.Signal.WINCH, signal -> onResize.run());
    }

    @Override
    public InputStream in() {
        return new BulkInputStream((NonBlockingInputStream) terminal.input());
    }

    @Override
    public void close() {
        terminal.handle(Terminal.Signal.WINCH, savedResizeHandler);
        terminal.setAttributes(savedAttributes);
    }

    /** Reads all available input at once. The terminal's own stream returns one key at a time. */
    private static final class BulkInputStream extends InputStream {
        private final NonBlockingInputStream keys;

        BulkInputStream(NonBlockingInputStream keys) {
            this.keys = keys;
        }

        @Override
        public int read() throws IOException {
            return keys.read();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return keys.readBuffered(bytes, offset, length, 0);
        }
    }
}
