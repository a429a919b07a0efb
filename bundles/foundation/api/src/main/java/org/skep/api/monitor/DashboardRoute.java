package org.skep.api.monitor;

import java.util.Optional;

/** Reports where a proxy publishes this node's dashboard. Register an implementation as a service. */
public interface DashboardRoute {

    /** The request header in which the proxy identifies its client to the dashboard. */
    String CLIENT_HEADER = "Skep-Client";

    /** Returns the URL for {@code skep ui}, such as {@code https://ui.example.com}; empty if there is no route. */
    Optional<String> url();

    /**
     * Returns the client's address for the audit log. Any local program can send the header, so an implementation must
     * verify that the value comes from its proxy.
     *
     * @param header the value of {@link #CLIENT_HEADER}
     * @return empty to record the address of the connection
     */
    default Optional<String> clientAddress(String header) {
        return Optional.empty();
    }
}
