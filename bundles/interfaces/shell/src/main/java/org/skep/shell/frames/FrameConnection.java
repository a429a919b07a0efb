package org.skep.shell.frames;

import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ByteChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.skep.api.util.Threads;
import org.skep.shell.run.Shell;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection of the {@code skep} client, from the request to the exit status. One thread reads frames, one writes
 * them, and one runs the command.
 */
public final class FrameConnection implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(FrameConnection.class);

    private final ByteChannel channel;
    private final int maxRequestSize;
    private final SessionFactory sessionFactory;
    private final FrameSender sender;
    private final OnDemandStdin in;
    private volatile Thread worker;

    /** @param sessionFactory creates the session for a request */
    public FrameConnection(ByteChannel channel, int maxRequestSize, SessionFactory sessionFactory) {
        this.channel = channel;
        this.maxRequestSize = maxRequestSize;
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
            Frames.Frame first = Frames.read(channel, maxRequestSize);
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
                session.disconnect();
                sender.close();
                in.disconnect();
                worker.interrupt();
            }
        } catch (EOFException | AsynchronousCloseException e) {
            LOG.trace("a client disconnected");
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("rejected a client", e);
        }
    }

    private void readFrames(FrameSession session) throws IOException {
        while (true) {
            Frames.Frame frame = Frames.read(channel, Frames.MAX_SIZE);
            switch (frame.kind()) {
                case Frames.INPUT -> in.onInput(frame.content());
                case Frames.CALL -> session.onReply(frame.content());
                case Frames.VARIABLE -> session.onVariable(new String(frame.content(), StandardCharsets.UTF_8));
                case Frames.SIGNAL -> session.interrupt();
                case Frames.WINDOW ->
                    session.resize(
                            ClientRequest.WindowSize.parse(new String(frame.content(), StandardCharsets.US_ASCII)));
                default -> LOG.debug("ignoring unknown frame '{}' from a client", frame.kind());
            }
        }
    }

    private void runSession(FrameSession session) {
        int status = Shell.FAILED;
        try {
            status = session.run();
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.error("a client's session failed", e);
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
            LOG.debug("cannot close a client connection", e);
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
