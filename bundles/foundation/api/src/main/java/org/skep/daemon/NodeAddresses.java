package org.skep.daemon;

/**
 * The addresses of this node. This service is available while the node is in a swarm, and is registered again when an
 * address changes.
 *
 * @param listen where the node listens while it is a manager; Raft listens at {@link Endpoint#raft}
 * @param advertise where other nodes reach this node
 * @param dataPath the host name or address at which the node receives overlay traffic
 */
public record NodeAddresses(Endpoint listen, Endpoint advertise, String dataPath) {

    /** Uses the advertised host as the data path address. */
    public NodeAddresses(Endpoint listen, Endpoint advertise) {
        this(listen, advertise, advertise.host());
    }
}
