package org.skep.shell.frames;

import java.io.InputStream;
import org.skep.api.command.Session;
import org.skep.shell.channel.RemoteTerminal;

/**
 * The terminal of a client that runs one command. The client's kernel provides the line discipline, and the
 * client switches the mode on request.
 */
final class FrameScreen implements Session.Screen {

    private static final int DEFAULT_WIDTH = 80;
    private static final int DEFAULT_HEIGHT = 24;

    private final FrameSender sender;
    private final InputStream in;
    private final boolean colour;
    private volatile ClientRequest.WindowSize window;
    private volatile Runnable resizeListener = () -> {};

    FrameScreen(FrameSender sender, InputStream in, boolean colour, ClientRequest.WindowSize window) {
        this.sender = sender;
        this.in = in;
        this.colour = colour;
        this.window = window;
    }

    void resize(ClientRequest.WindowSize newWindow) {
        window = newWindow;
        resizeListener.run();
    }

    @Override
    public int width() {
        return RemoteTerminal.clampDimension(window.columns(), DEFAULT_WIDTH);
    }

    @Override
    public int height() {
        return RemoteTerminal.clampDimension(window.rows(), DEFAULT_HEIGHT);
    }

    @Override
    public boolean colour() {
        return colour;
    }

    @Override
    public Session.Keys raw(Runnable onResize) {
        resizeListener = onResize;
        sender.send(Frames.TERMINAL, "raw");
        return new Session.Keys() {
            @Override
            public InputStream in() {
                return in;
            }

            @Override
            public void close() {
                resizeListener = () -> {};
                sender.send(Frames.TERMINAL, "");
            }
        };
    }
}
