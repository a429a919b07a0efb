package org.skep.protocol;

import org.skep.protocol.Network.Isolation;

/** Reads whether a stored network isolates its tasks from their hosts. */
public final class NetworkIsolation {
    /** A network without the field has the meaning that version 0.5.0 gave to the name of its driver. */
    private static final String EARLIER_HOST_DRIVERS = "host|macvlan|ipvlan";

    private NetworkIsolation() {}

    public static Isolation of(Network network) {
        if (network.getIsolation() != Isolation.ISOLATION_UNSPECIFIED) {
            return network.getIsolation();
        }
        return network.getSpec().getDriverConfig().getName().matches(EARLIER_HOST_DRIVERS)
                ? Isolation.HOST_ACCESS
                : Isolation.ISOLATED;
    }
}
