package org.skep.protocol;

import java.util.List;
import java.util.Optional;
import org.skep.protocol.network.HostPeer;

/** The networks that managers have sent to this node. This service is available while the node is in a swarm. */
public interface AssignedNetworks {

    Optional<Network> network(String id);

    /** Returns the hosts that share an overlay network with this host, including this host. */
    List<HostPeer> peers();

    String nodeId();
}
