package org.skep.docker.api.engine;

import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.http.Connection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the hijacked connections of exec and attach sessions. */
final class HijackedConnections {

    private static final Logger LOG = LoggerFactory.getLogger(HijackedConnections.class);
    private static final int LINGER_SECONDS = 2;

    private HijackedConnections() {}

    /**
     * Ends the output, and waits briefly for the end of the input. Closing a socket with unread input resets the
     * connection, so the client would fail, and could lose the end of the output.
     *
     * @param input the work that reads the client's input to its end
     */
    static void endOutput(Connection client, Future<?> input) throws IOException {
        client.endOutput();
        try {
            input.get(LINGER_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | CancellationException e) {
            LOG.debug("The client's input did not end after the output ended", e);
        }
    }
}
