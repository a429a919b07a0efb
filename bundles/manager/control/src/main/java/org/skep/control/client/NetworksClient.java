package org.skep.control.client;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import org.skep.control.LeaderStub;
import org.skep.control.Networks;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.NetworkList;
import org.skep.protocol.control.NetworkPathList;
import org.skep.protocol.reach.NetworkPath;

/** Implements {@link Networks} with calls to the leader. */
record NetworksClient(LeaderStub api) implements Networks {

    @Override
    public List<Network> list() {
        return api.list(leader -> leader.listNetworks(ListRequest.getDefaultInstance()), NetworkList::getNetworksList);
    }

    @Override
    public Network get(String reference) {
        return api.call(leader -> leader.getNetwork(reference(reference)));
    }

    @Override
    public Network create(NetworkSpec spec) {
        return api.call(leader -> leader.createNetwork(spec));
    }

    @Override
    public void remove(String reference) {
        String id = get(reference).getId();
        api.call(leader -> leader.removeNetwork(reference(id)));
    }

    @Override
    public List<NetworkPath> check(String reference) {
        return api.list(leader -> leader.checkNetwork(reference(reference)), NetworkPathList::getPathsList);
    }
}
