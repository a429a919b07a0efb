package org.skep.control;

import static org.skep.control.LeaderStub.reference;

import org.skep.protocol.Network;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.NetworkList;

/** Reads and removes networks. */
public final class Networks extends ObjectReader<Network> {

    public Networks(LeaderStub api) {
        super(
                api,
                ControlGrpc.getListNetworksMethod(),
                NetworkList::getNetworksList,
                ControlGrpc.getGetNetworkMethod());
    }

    public void remove(String reference) {
        String id = get(reference).getId();
        api.call(leader -> leader.removeNetwork(reference(id)));
    }
}
