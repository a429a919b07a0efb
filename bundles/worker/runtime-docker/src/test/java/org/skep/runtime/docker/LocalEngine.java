package org.skep.runtime.docker;

import org.skep.api.node.EngineAddress;
import org.skep.runtime.docker.client.EngineClient;

/** Provides this machine's Docker Engine. */
public final class LocalEngine {

    public static final EngineAddress ADDRESS = EngineAddress.local();

    private LocalEngine() {}

    public static EngineClient client() {
        return new EngineClient(ADDRESS);
    }
}
