package org.skep.control;

import java.util.List;
import org.skep.protocol.extension.ExtensionStatus;
import org.skep.protocol.plugin.SwarmPlugin;

/**
 * Manages plug-ins: OSGi bundles that the swarm installs on all nodes. Each node reports plug-in status in its
 * description.
 */
public interface Plugins {

    /** Returns the plug-ins in order of installation. */
    List<SwarmPlugin> list();

    /** @param reference a name, an ID, or a unique prefix of an ID */
    SwarmPlugin get(String reference);

    /**
     * Adds a plug-in to the swarm. The nodes install it asynchronously. If this method fails, the swarm is unchanged.
     *
     * @param plugin the name, and the metadata from the jar's manifest
     * @throws org.skep.api.SkepException {@code NAME_CONFLICT} if the name or the bundle is already installed;
     *     {@code TOO_FEW_COPIES} if the jar cannot be replicated to a majority of the managers
     */
    SwarmPlugin install(SwarmPlugin plugin, byte[] jar);

    /**
     * Starts an update of a plug-in, which the leader continues. If this method fails, the swarm is unchanged.
     *
     * @param plugin the ID, and the metadata from the new jar's manifest
     * @throws org.skep.api.SkepException {@code NOT_FOUND}; {@code TOO_FEW_COPIES} if the jar cannot be replicated to a
     *     majority of the managers
     */
    SwarmPlugin update(SwarmPlugin plugin, byte[] jar);

    /**
     * Returns the controllers, settings and resource use of a plug-in on the leader.
     *
     * @param reference as for {@link #get}, or a bundle's symbolic name, or the name of a built-in plug-in
     */
    ExtensionStatus status(String reference);
}
