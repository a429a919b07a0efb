package org.skep.docker.api.http;

import java.util.Set;

/** The endpoints that a user who is limited to stacks may use. The Control API filters and checks their objects. */
final class LimitedEndpoints {

    private static final Set<String> ALLOWED = Set.of(
            "GET /_ping",
            "HEAD /_ping",
            "GET /version",
            "GET /info",
            "GET /events",
            "GET /swarm",
            "GET /nodes",
            "GET /nodes/{}",
            "GET /services",
            "GET /services/{}",
            "GET /services/{}/logs",
            "POST /services/create",
            "POST /services/{}/update",
            "DELETE /services/{}",
            "GET /tasks",
            "GET /tasks/{}",
            "GET /tasks/{}/logs",
            "GET /secrets",
            "GET /secrets/{}",
            "POST /secrets/create",
            "POST /secrets/{}/update",
            "DELETE /secrets/{}",
            "GET /configs",
            "GET /configs/{}",
            "POST /configs/create",
            "POST /configs/{}/update",
            "DELETE /configs/{}",
            "GET /networks",
            "GET /networks/{}",
            "POST /networks/create",
            "DELETE /networks/{}",
            "GET /volumes",
            "GET /volumes/{}");

    private LimitedEndpoints() {}

    static boolean includes(ApiRoute route) {
        return ALLOWED.contains(route.name());
    }
}
