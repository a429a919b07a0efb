package org.skep.network;

import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;

/** A driver for a single predefined network that always exists on every node. */
abstract class PredefinedNetworkDriver implements NetworkDriver {

    private final String name;

    PredefinedNetworkDriver(String name) {
        this.name = name;
    }

    @Override
    public void validate(NetworkDescription network) {
        if (!network.name().equals(name)) {
            throw SkepException.user(
                    "NETWORK_DRIVER_SINGLE",
                    "only one instance of \"" + name + "\" network is allowed",
                    "use --network " + name);
        }
        network.options().keySet().stream().sorted().findFirst().ifPresent(option -> {
            throw SkepException.user(
                    "NETWORK_OPTION_UNKNOWN",
                    "the " + name + " driver has no option \"" + option + "\"",
                    "this driver has no options");
        });
    }

    @Override
    public String ensure(NetworkDescription network) {
        return name;
    }

    @Override
    public void release(NetworkDescription network) {
        // A predefined network is never removed.
    }
}
