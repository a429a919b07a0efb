package org.skep.api.network;

import java.util.List;

/** The predefined networks, which exist on every node and cannot be removed. Each is named after its driver. */
public final class PredefinedNetworks {

    public static final String BRIDGE = "bridge";
    public static final String HOST = "host";
    public static final String NONE = "none";

    public static final List<String> NAMES = List.of(BRIDGE, HOST, NONE);

    /** The label that marks a predefined network. No other network may have it. */
    public static final String LABEL = "com.docker.swarm.predefined";

    private PredefinedNetworks() {}
}
