package org.example.network;

import java.util.List;
import java.util.Map;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;
import org.skep.api.testing.NetworkDriverContract;

/** Inherits the tests that every network driver must pass. */
class ExistingNetworkDriverTest extends NetworkDriverContract {

    private NetworkDriver driver = new ExistingNetworkDriver();

    @Override
    protected NetworkDriver driver() {
        return driver;
    }

    @Override
    protected NetworkDriver restarted() {
        driver = new ExistingNetworkDriver();
        return driver;
    }

    @Override
    protected NetworkDescription network() {
        return new NetworkDescription("id", "lan", Map.of("network", "office"), Map.of(), List.of(), false, false);
    }
}
