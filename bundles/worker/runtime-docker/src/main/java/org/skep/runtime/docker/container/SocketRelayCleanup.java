package org.skep.runtime.docker.container;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.Departure;
import org.skep.api.node.NodeConfig;

/** Stops the {@code SocketRelay} when the node leaves its swarm. */
@Component
public final class SocketRelayCleanup implements Departure {

    private final ApiSocket apiSocket;

    @Activate
    public SocketRelayCleanup(@Reference NodeConfig config) {
        apiSocket = ApiSocket.of(config);
    }

    /** Called when the node leaves its swarm. */
    @Override
    public void depart() {
        if (apiSocket.engine().isPresent()) {
            apiSocket.relay().stop();
        }
    }
}
