package org.skep.api.network;

import java.util.List;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Keeps networks that do not span hosts in this host's engine without tasks, so that {@code docker run} finds them.
 * With another runtime than Docker, the methods do nothing. All IDs are those of the swarm.
 */
@ProviderType
public interface StandaloneNetworks {

    /** @param driver the name of the engine's driver */
    void create(NetworkDescription network, String driver) throws InterruptedException;

    /** Returns the IDs of the networks that {@link #create} has created. */
    Set<String> ids();

    /** Returns the names of the network's running containers that are not tasks. */
    List<String> containers(String id);

    /** Returns false if a container still uses the network. */
    boolean remove(String id);
}
