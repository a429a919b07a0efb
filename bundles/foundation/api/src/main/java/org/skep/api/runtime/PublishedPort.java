package org.skep.api.runtime;

/**
 * A task port that is published on the host.
 *
 * @param target the port inside the task
 * @param published the host port; 0 lets the runtime choose
 * @param address the host address to bind; empty for all addresses
 */
public record PublishedPort(Protocol protocol, int target, int published, String address) {

    /** Creates a port that is published on all addresses of the host. */
    public PublishedPort(Protocol protocol, int target, int published) {
        this(protocol, target, published, "");
    }

    public enum Protocol {
        TCP,
        UDP,
        SCTP
    }
}
