package org.skep.client.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.concurrent.CompletableFuture;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.ControlChar;
import org.jline.terminal.Attributes.InputFlag;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Attributes.OutputFlag;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.OSUtils;
import org.jline.utils.Signals;

/** The standard streams of a remote client, and their terminal on any operating system. */
public final class UserTerminal {

    public enum Mode {
        NORMAL,
        HIDDEN,
        RAW
    }

    private final boolean canPrompt;
    private final boolean hasScreen;
    private final OutputStream out = new FileOutputStream(FileDescriptor.out);
    private final OutputStream err = new FileOutputStream(FileDescriptor.err);
    private final CompletableFuture<Terminal> terminal;
    private Attributes original;
    private Mode mode = Mode.NORMAL;

    /**
     * @param canPrompt whether standard input and standard error are a terminal
     * @param hasScreen whether standard output is a terminal too
     */
    public UserTerminal(boolean canPrompt, boolean hasScreen) {
        this.canPrompt = canPrompt;
        this.hasScreen = hasScreen;
        // JLine loads while the client connects.
        terminal = canPrompt ? CompletableFuture.supplyAsync(UserTerminal::open) : new CompletableFuture<>();
    }

    private static Terminal open() {
        // Otherwise each read changes the terminal's mode.
        System.setProperty(TerminalBuilder.PROP_NON_BLOCKING_READS, "false");
        try {
            return TerminalBuilder.builder()
                    .system(true)
                    .encoding(StandardCharsets.UTF_8)
                    .nativeSignals(false)
                    .paused(true)
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean canPrompt() {
        return canPrompt;
    }

    public boolean hasScreen() {
        return hasScreen;
    }

    /** Returns the columns and the rows, separated by a space. */
    public String size() {
        Size size = terminal.join().getSize();
        return size.getColumns() + " " + size.getRows();
    }

    public void onResize(Runnable action) {
        // POSIX systems send a signal, whereas JLine reads the event from the console of Windows.
        Signals.register("WINCH", action);
        terminal.join().handle(Terminal.Signal.WINCH, _ -> action.run());
    }

    /** Returns the previous mode. */
    public synchronized Mode setMode(Mode next) {
        Mode previous = mode;
        if (!canPrompt || next == previous) {
            return previous;
        }
        Terminal console = terminal.join();
        if (previous == Mode.NORMAL) {
            original = console.getAttributes();
        }
        Attributes attributes = new Attributes(original);
        if (next != Mode.NORMAL) {
            attributes.setLocalFlag(LocalFlag.ECHO, false);
        }
        if (next == Mode.RAW) {
            attributes.setLocalFlags(EnumSet.of(LocalFlag.ICANON, LocalFlag.IEXTEN, LocalFlag.ISIG), false);
            attributes.setInputFlags(EnumSet.of(InputFlag.IXON, InputFlag.ICRNL, InputFlag.INLCR), false);
            attributes.setOutputFlag(OutputFlag.OPOST, false);
            attributes.setControlChar(ControlChar.VMIN, 1);
            attributes.setControlChar(ControlChar.VTIME, 0);
            console.resume();
        } else {
            console.pause();
        }
        console.setAttributes(attributes);
        mode = next;
        return previous;
    }

    /**
     * In raw mode, only JLine gets the cursor keys from the console of Windows. Elsewhere, a read from JLine would block
     * JLine's shutdown hook.
     */
    synchronized InputStream in() {
        return mode == Mode.RAW && OSUtils.IS_WINDOWS ? terminal.join().input() : System.in;
    }

    public void print(byte[] bytes) throws IOException {
        write(out, bytes);
    }

    public void printError(byte[] bytes) throws IOException {
        write(err, bytes);
    }

    /** The console of Windows needs JLine for UTF-8 and for escape sequences. */
    private void write(OutputStream stream, byte[] bytes) throws IOException {
        OutputStream target = hasScreen ? terminal.join().output() : stream;
        target.write(bytes);
        target.flush();
    }
}
