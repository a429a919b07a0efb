package org.skep.shell.frames;

import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.skep.api.util.Threads;
import org.skep.shell.run.Shell;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client connection on the local socket, from the request to the exit status. One thread reads frames, one writes
 * them, and one runs the command.
 */
public final class FrameConnection implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(FrameConnection.class);

    /** Linux limits a program's arguments and environment to 6 MiB. */
    private static final int MAX_REQUEST_SIZE = 8 << 20;

    private static final int MAX_FRAME_SIZE = 64 << 10;

    private final SocketChannel channel;
    private final SessionFactory sessionFactory;
    private final FrameSender sender;
    private final OnDemandStdin in;
    private volatile Thread worker;

    /** @param sessionFactory creates the session for a request */
    public FrameConnection(SocketChannel channel, SessionFactory sessionFactory) {
        this.channel = channel;
        this.sessionFactory = sessionFactory;
        sender = new FrameSender(channel);
        in = new OnDemandStdin(sender);
    }

    public interface SessionFactory {
        FrameSession create(ClientRequest request, FrameSender sender, OnDemandStdin in);
    }

    /**
     * Serves the connection, then waits for the command to end, because the command may still write to the audit log
     * after the client disconnects.
     */
    @Override
    public void run() {
        serve();
        try {
            if (worker != null) {
                worker.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve() {
        try (channel) {
            Frames.Frame first = Frames.read(channel, MAX_REQUEST_SIZE);
            if (first.kind() != Frames.REQUEST) {
                throw new IOException("unexpected first frame '" + first.kind() + "'");
            }
            FrameSession session = sessionFactory.create(ClientRequest.parse(first.content()), sender, in);
            newDaemonThread("skep-local-output", sender).start();
            worker = newDaemonThread("skep-local-command", () -> runSession(session));
            worker.start();
            try {
                readFrames(session);
            } finally {
                session.requestExit();
                sender.close();
                in.disconnect();
                worker.interrupt();
            }
        } catch (EOFException | AsynchronousCloseException e) {
            LOG.trace("local client disconnected");
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("rejected a client of the local socket", e);
        }
    }

    private void readFrames(FrameSession session) throws IOException {
        while (true) {
            Frames.Frame frame = Frames.read(channel, MAX_FRAME_SIZE);
            switch (frame.kind()) {
                case Frames.INPUT -> in.onInput(frame.content());
                case Frames.SIGNAL -> session.interrupt();
                case Frames.WINDOW ->
                    session.resize(
                            ClientRequest.WindowSize.parse(new String(frame.content(), StandardCharsets.US_ASCII)));
                default -> LOG.debug("ignoring unknown frame '{}' from a local client", frame.kind());
            }
        }
    }

    private void runSession(FrameSession session) {
        int status = Shell.FAILED;
        try {
            status = session.run();
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.error("a client of the local socket failed", e);
        }
        // Clear the interrupt flag, so that a late Ctrl-C does not prevent sending the exit status.
        Thread.interrupted();
        // A stopping daemon sends no status, so that an interactive client reconnects to the next daemon.
        if (channel.isOpen()) {
            sender.send(Frames.EXIT, Integer.toString(status));
            sender.flush();
        }
        close();
    }

    /** Closes the connection, even if a command is running. */
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("cannot close a local connection", e);
        }
    }

    /** Waits for the connection's reader thread to end. */
    public void awaitEnd(Thread reader, Duration timeout) throws InterruptedException {
        // Do not wait if this connection's command is the caller, as when that command stops the shell bundle.
        if (worker != Thread.currentThread()) {
            reader.join(Math.max(1, timeout.toMillis()));
        }
    }

    public static Thread newDaemonThread(String name, Runnable task) {
        Thread thread = Threads.create(name, task);
        // Class and service lookups in libraries must not depend on the thread that accepted the connection.
        thread.setContextClassLoader(FrameConnection.class.getClassLoader());
        return thread;
    }
}
