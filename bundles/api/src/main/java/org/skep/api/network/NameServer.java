package org.skep.api.network;

import java.net.InetAddress;
import org.skep.api.SkepException;

/**
 * Answers for the names of the swarm. A service, which drivers of networks that span the swarm ask to listen where their
 * tasks look for it.
 */
public interface NameServer {

    /**
     * Answers queries that come to port 53 of an address of this host, over UDP and TCP, until closed.
     *
     * @throws SkepException if the port cannot be had
     */
    Listening listen(InetAddress address);

    /**
     * As {@link #listen(InetAddress)}, on another port, so that port 53 stays free for other programs. The driver redirects
     * queries to the port that {@link Listening#port} returns. The default implementation listens on port 53.
     */
    default Listening listen(InetAddress address, int preferredPort) {
        return listen(address);
    }

    /** Ends the answers at one address. */
    interface Listening extends AutoCloseable {
        /** The port on which the server receives queries. */
        default int port() {
            return 53;
        }

        @Override
        void close();
    }
}
