package org.skep.control.server.network;

import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;
import org.skep.control.server.ManagerFixture;

/** A swarm-scoped network driver with only the methods that the Control API calls. */
public final class FakeOverlayDriver implements NetworkDriver {

    public static void bind(ManagerFixture manager) {
        manager.drivers.bindNetwork(new FakeOverlayDriver(), Map.of("skep.driver", "overlay", ISOLATED, "true"));
    }

    @Override
    public boolean spansSwarm() {
        return true;
    }

    @Override
    public void validate(NetworkDescription network) {
        if (network.options().containsKey("bad")) {
            throw SkepException.user("INVALID_OPTION", "unknown option bad", "");
        }
    }

    @Override
    public String ensure(NetworkDescription network) {
        throw new AssertionError("control must not make networks");
    }

    @Override
    public void release(NetworkDescription network) {
        throw new AssertionError("control must not release networks");
    }
}
