package org.skep.api.monitor;

import java.util.Optional;

/** Reports where a proxy publishes this node's dashboard. Register an implementation as a service. */
public interface DashboardRoute {

    /** Returns the URL for {@code skep ui}, such as {@code https://ui.example.com}; empty if there is no route. */
    Optional<String> url();
}
