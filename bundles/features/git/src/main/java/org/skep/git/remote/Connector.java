package org.skep.git.remote;

import java.io.IOException;
import org.eclipse.jgit.transport.Transport;

/** Opens the network connections of a JGit transport. Closing the connector closes all connections. */
interface Connector extends AutoCloseable {

    void configure(Transport transport) throws IOException;

    @Override
    void close();
}
