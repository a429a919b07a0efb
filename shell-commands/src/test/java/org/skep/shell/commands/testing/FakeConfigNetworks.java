package org.skep.shell.commands.testing;

import java.util.ArrayList;
import java.util.List;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.shell.commands.network.ConfigNetworks;

/** Configuration networks in memory. */
public final class FakeConfigNetworks implements ConfigNetworks {

    private final List<Network> networks = new ArrayList<>();

    @Override
    public List<Network> list() {
        return networks;
    }

    @Override
    public String create(NetworkSpec spec) {
        String id = "config" + networks.size();
        networks.add(Network.newBuilder().setId(id).setSpec(spec).build());
        return id;
    }

    @Override
    public void remove(Network network) {
        networks.remove(network);
    }
}
