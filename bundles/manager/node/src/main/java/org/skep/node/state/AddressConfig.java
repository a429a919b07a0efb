package org.skep.node.state;

import org.skep.daemon.Endpoint;

/**
 * The configured addresses of this node.
 *
 * @param listen the listen address as specified by the user: an address or interface, with a port
 * @param advertise the address that other nodes connect to
 * @param requestedAdvertise the address, host name or interface that the user asked to advertise, without a port; empty
 *     if the address was detected
 * @param dataPath the data path address as specified by the user: an address or interface; empty to use the advertise
 *     address
 * @param behindNat whether the advertise address is not on this host but is forwarded to this host
 */
public record AddressConfig(
        String listen, Endpoint advertise, String requestedAdvertise, String dataPath, boolean behindNat) {

    public AddressConfig withAdvertise(Endpoint next) {
        return new AddressConfig(listen, next, requestedAdvertise, dataPath, behindNat);
    }
}
