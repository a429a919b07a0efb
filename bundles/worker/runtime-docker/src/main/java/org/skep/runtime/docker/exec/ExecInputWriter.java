package org.skep.runtime.docker.exec;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the standard input of a session, and waits for the connection if necessary. Input after the program ends is
 * dropped. Thread-safe.
 */
final class ExecInputWriter {

    private static final Logger LOG = LoggerFactory.getLogger(ExecInputWriter.class);

    private final CompletableFuture<Optional<ExecConnection>> connection = new CompletableFuture<>();
    private final boolean hasStdin;

    ExecInputWriter(boolean hasStdin) {
        this.hasStdin = hasStdin;
    }

    void open(ExecConnection open) {
        connection.complete(Optional.of(open));
    }

    /** Releases waiting writers if the connection was never opened. Does nothing otherwise. */
    void cancel() {
        connection.complete(Optional.empty());
    }

    /** Whether the connection attempt is over. Also true after {@link #cancel}. */
    boolean isOpen() {
        return connection.isDone();
    }

    void write(byte[] data) throws InterruptedException {
        try {
            Optional<ExecConnection> open = connection.get();
            if (open.isPresent() && hasStdin) {
                open.get().write(data);
            }
        } catch (ClosedByInterruptException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            LOG.debug("The program has ended", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    void endInput() {
        connection.thenAccept(open -> open.ifPresent(opened -> {
            try {
                opened.endOfInput();
            } catch (IOException e) {
                LOG.debug("The program has ended", e);
            }
        }));
    }

    void close() {
        connection.thenAccept(open -> open.ifPresent(opened -> {
            try {
                opened.close();
            } catch (IOException e) {
                LOG.debug("Cannot close the connection of a session", e);
            }
        }));
    }
}
