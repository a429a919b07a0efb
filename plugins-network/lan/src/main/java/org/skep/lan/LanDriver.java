package org.skep.lan;

import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.network.EngineNetworks;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.NetworkOptions;

/** Gives each task an address on its host's LAN. The engine keeps all state, so an update does not affect tasks. */
abstract class LanDriver implements NetworkDriver {

    private final String name;
    private final EngineNetworks engine;

    LanDriver(String name, EngineNetworks engine) {
        this.name = name;
        this.engine = engine;
    }

    /** Each host assigns addresses on its own, so a range for the whole swarm would give two tasks one address. */
    @Override
    public final void validate(NetworkDescription network) {
        if (!network.options().keySet().equals(Set.of(NetworkOptions.CONFIG_FROM))
                || !network.subnets().isEmpty()
                || network.ipv6()) {
            throw SkepException.user(
                    "NETWORK_OPTION_INVALID",
                    name + " network " + network.name() + " must get its options and subnets only from --config-from",
                    "on each host, run \"network create --config-only -o parent=INTERFACE --subnet CIDR"
                            + " --ip-range CIDR CONFIG\" with a different range");
        }
    }

    @Override
    public final String ensure(NetworkDescription network) throws InterruptedException {
        return engine.ensure(network, name);
    }

    @Override
    public final void release(NetworkDescription network) {
        engine.release(network);
    }
}
