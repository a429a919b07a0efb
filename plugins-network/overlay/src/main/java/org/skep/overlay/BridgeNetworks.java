package org.skep.overlay;

import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.overlay.config.OverlayNetwork;

/**
 * The Docker Engine's bridge networks, one for each overlay network on this host. All methods throw
 * {@link SkepException} if the engine is unreachable.
 */
interface BridgeNetworks {

    /** Returns the bridges that this driver created, by swarm network ID. */
    Map<String, Bridge> list();

    /** Creates the bridge unless it exists. */
    void create(NetworkDescription network, OverlayNetwork overlay, int mtu);

    /**
     * Removes the bridge.
     *
     * @return false if a container is still connected to it
     */
    boolean remove(Bridge bridge);

    /**
     * A bridge network in the engine.
     *
     * @param id the engine's network ID
     * @param vni the VXLAN ID, from which the interface names are derived
     */
    record Bridge(String id, int vni) {}
}
