package org.skep.api.network;

import java.util.List;
import java.util.Optional;
import org.skep.api.runtime.PublishedPort;

/** Reports this host's support for overlay networks. An overlay network driver registers it as a separate service. */
public interface HostNetworking {

    /**
     * Returns one line for each missing host feature and its effect. Shown by {@code info} and {@code node inspect}.
     */
    List<String> warnings();

    /**
     * Returns why tasks on this host cannot join overlay networks, or an empty string if they can. Shown by
     * {@code service ps}.
     */
    default String obstacle() {
        return "";
    }

    /**
     * Returns the port conflicts: the routing mesh ports that do not work on this host, because another program uses
     * them.
     */
    default List<PublishedPort> portsTaken() {
        return List.of();
    }

    /**
     * Returns this host's WireGuard public key as {@code wg} prints it, or an empty string if the host cannot encrypt.
     */
    default String publicKey() {
        return "";
    }

    /** Returns whether this host can encrypt overlay networks. Blocks until the host has been checked. */
    default boolean canEncrypt() throws InterruptedException {
        return false;
    }

    /**
     * Returns why this host cannot serve its clients now. {@code node reboot} does not continue with the next node if the
     * host had no such problem before its reboot. May block for a second.
     */
    default Optional<String> findTrafficProblem() {
        return Optional.empty();
    }

    /** Returns the ranges of this host's macvlan and ipvlan networks; empty if this service has no information. */
    default Optional<List<LanRange>> lanRanges() {
        return Optional.empty();
    }
}
