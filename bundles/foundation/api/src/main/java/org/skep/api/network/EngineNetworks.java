package org.skep.api.network;

import org.osgi.annotation.versioning.ProviderType;

/** Sets up networks with a driver of this host's Docker Engine. A {@link NetworkDriver} can use this service. */
@ProviderType
public interface EngineNetworks {

    /**
     * Like {@link NetworkDriver#ensure}. Supports the option {@link NetworkOptions#CONFIG_FROM}.
     *
     * @param driver the name of the engine's driver
     */
    String ensure(NetworkDescription network, String driver) throws InterruptedException;

    /** Like {@link NetworkDriver#release}. */
    void release(NetworkDescription network);
}
