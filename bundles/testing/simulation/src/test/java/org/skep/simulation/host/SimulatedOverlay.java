package org.skep.simulation.host;

import java.util.Map;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;

/** An overlay driver that carries no traffic. The leader still allocates the addresses, and agents wait for them. */
public record SimulatedOverlay() implements NetworkDriver {

    public static final Map<String, Object> PROPERTIES = Map.of("skep.driver", "overlay", ISOLATED, "true");

    @Override
    public boolean spansSwarm() {
        return true;
    }

    @Override
    public void validate(NetworkDescription network) {}

    @Override
    public String ensure(NetworkDescription network) {
        return network.name();
    }

    @Override
    public void release(NetworkDescription network) {}
}
