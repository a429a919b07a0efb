package org.example.network;

import org.osgi.service.component.annotations.Component;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;

/** Connects tasks to a network that already exists in each node's engine. The option "network" names that network. */
// The option can name the host's network. Set ISOLATED to true only if no network gives access to the host.
@Component(property = {"skep.driver=PLUGIN_NAME", NetworkDriver.ISOLATED + "=false"})
public final class ExistingNetworkDriver implements NetworkDriver {

    private static final String NETWORK = "network";

    @Override
    public void validate(NetworkDescription network) {
        for (String option : network.options().keySet()) {
            if (!option.equals(NETWORK)) {
                throw SkepException.user(
                        "OPTION_UNKNOWN", "the driver PLUGIN_NAME has no option " + option, "use " + NETWORK);
            }
        }
    }

    @Override
    public String ensure(NetworkDescription network) {
        // Set up the host here. Skep repeats this call, for example after a restart.
        return network.options().getOrDefault(NETWORK, "bridge");
    }

    @Override
    public void release(NetworkDescription network) {
        // Undo the setup here. Skep calls this method after the network's last task on this node.
    }
}
