package org.skep.shell.channel;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.ExternalTerminal;
import org.skep.api.command.Session;

/** The client's terminal. The client puts it in raw mode, so this class provides the line discipline. */
public final class RemoteTerminal implements Session.Screen, AutoCloseable {

    private static final int DEFAULT_WIDTH = 80;
    private static final int DEFAULT_HEIGHT = 24;
    private static final int MAX_DIMENSION = 10_000;

    private final ExternalTerminal terminal;
    private final boolean colour;

    private RemoteTerminal(ExternalTerminal terminal, boolean colour) {
        this.terminal = terminal;
        this.colour = colour;
    }

    /** @param environment the client's variables, of which {@code TERM} and {@code NO_COLOR} are used */
    public static RemoteTerminal open(Map<String, String> environment, InputStream in, OutputStream out)
            throws IOException {
        String type = environment.getOrDefault("TERM", "dumb");
        ExternalTerminal terminal = new ExternalTerminal("client", type, in, out, StandardCharsets.UTF_8);
        return new RemoteTerminal(terminal, colour(environment));
    }

    /** Whether a terminal with these variables shows colours. */
    public static boolean colour(Map<String, String> environment) {
        return environment.getOrDefault("NO_COLOR", "").isEmpty()
                && !environment.getOrDefault("TERM", "dumb").equals("dumb");
    }

    public Terminal terminal() {
        return terminal;
    }

    /** Sets the size of the client's window. A client without a window reports 0. */
    public void resize(int columns, int rows) {
        terminal.setSize(new Size(clampDimension(columns, DEFAULT_WIDTH), clampDimension(rows, DEFAULT_HEIGHT)));
    }

    /** Returns a usable width or height: the fallback for 0, and never more than the maximum. */
    public static int clampDimension(int size, int fallback) {
        return size <= 0 ? fallback : Math.min(size, MAX_DIMENSION);
    }

    @Override
    public int width() {
        return terminal.getWidth();
    }

    @Override
    public int height() {
        return terminal.getHeight();
    }

    @Override
    public boolean colour() {
        return colour;
    }

    @Override
    public Session.Keys raw(Runnable onResize) {
        return new RawTerminalInput(terminal, onResize);
    }

    @Override
    public void close() throws IOException {
        terminal.close();
    }
}
