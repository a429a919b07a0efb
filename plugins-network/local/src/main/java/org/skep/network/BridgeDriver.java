package org.skep.network;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.network.EngineNetworks;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.PredefinedNetworks;

/**
 * The bridge network driver. Containers on the same bridge resolve each other by name and are isolated from other
 * bridges.
 */
@Component(
        property = {
            "skep.driver=bridge",
            NetworkDriver.ISOLATED + "=true",
            NetworkDriver.HOST_OPTIONS + "=com.docker.network.bridge.name"
        })
public final class BridgeDriver implements NetworkDriver {

    private final EngineNetworks engine;

    @Activate
    public BridgeDriver(@Reference EngineNetworks engine) {
        this.engine = engine;
    }

    @Override
    public void validate(NetworkDescription network) {
        if (!isPredefined(network)) {
            BridgeValidator.check(network);
        }
    }

    @Override
    public String ensure(NetworkDescription network) throws InterruptedException {
        return isPredefined(network) ? network.name() : engine.ensure(network, "bridge");
    }

    @Override
    public void release(NetworkDescription network) {
        if (!isPredefined(network)) {
            engine.release(network);
        }
    }

    private static boolean isPredefined(NetworkDescription network) {
        return network.name().equals(PredefinedNetworks.BRIDGE);
    }
}
