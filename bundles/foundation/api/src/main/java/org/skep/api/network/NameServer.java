package org.skep.api.network;

import java.net.InetAddress;
import org.skep.api.SkepException;

/**
 * The DNS server for service discovery. Overlay network drivers use this service to listen on the addresses that their
 * tasks query.
 */
public interface NameServer {

    /**
     * Serves DNS over UDP and TCP on port 53 of a local address, until the returned listener is closed.
     *
     * @throws SkepException if the port cannot be bound
     */
    Listening listen(InetAddress address);

    /**
     * Like {@link #listen(InetAddress)}, but listens on another port, so that port 53 stays free for other programs.
     * The driver redirects queries to the port that {@link Listening#port} returns. The default implementation ignores
     * {@code preferredPort} and listens on port 53.
     */
    default Listening listen(InetAddress address, int preferredPort) {
        return listen(address);
    }

    /** A DNS listener on one address. Closing it stops the listener. */
    interface Listening extends AutoCloseable {
        /** The port on which the server receives queries. */
        default int port() {
            return 53;
        }

        @Override
        void close();
    }
}
