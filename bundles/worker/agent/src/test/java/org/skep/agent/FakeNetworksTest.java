package org.skep.agent;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;
import org.skep.api.testing.NetworkDriverContract;

/** Checks that the fake network driver meets the driver contract. */
class FakeNetworksTest extends NetworkDriverContract {

    private final AtomicInteger networks = new AtomicInteger();
    private NetworkDriver driver = new FakeNetworks();

    @Override
    protected NetworkDriver driver() {
        return driver;
    }

    @Override
    protected NetworkDriver restarted() {
        driver = new FakeNetworks();
        return driver;
    }

    @Override
    protected NetworkDescription network() {
        String name = "n" + networks.incrementAndGet();
        return new NetworkDescription("id-" + name, name, Map.of(), Map.of(), List.of(), false, false);
    }
}
