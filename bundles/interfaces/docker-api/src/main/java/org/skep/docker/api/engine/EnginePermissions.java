package org.skep.docker.api.engine;

import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.skep.control.access.Permission;

/**
 * Maps each engine request to the permission that it requires. Every request that is not listed here requires an admin,
 * because creating a container gives root access to the host, and even some GET requests expose sensitive data.
 */
final class EnginePermissions {

    private static final Pattern READ_REQUESTS = Pattern.compile("(GET|HEAD) ("
            + "/containers/json|/containers/[^/]+/(json|logs|top|stats)"
            + "|/images/(json|search|.+/(json|history))"
            + "|/(networks|volumes)(/[^/]+)?"
            + "|/system/df|/info|/version|/events|/_ping)");

    private static final Map<Permission, Pattern> OPERATOR_REQUESTS = Map.of(
            Permission.MANAGE_NETWORKS,
                    Pattern.compile(
                            "POST /networks/(create|prune|[^/]+/(connect|disconnect))|(DELETE|PUT) /networks/[^/]+"),
            Permission.MANAGE_VOLUMES, Pattern.compile("POST /volumes/(create|prune)|(DELETE|PUT) /volumes/[^/]+"),
            Permission.USE_REGISTRIES, Pattern.compile("POST /auth|GET /distribution/.+/json"));

    private static final Pattern TOP_REQUEST = Pattern.compile("(GET|HEAD) /containers/[^/]+/top");
    private static final Set<String> QUERIES_WITHOUT_PS_OPTIONS = Set.of("", "ps_args=");

    private EnginePermissions() {}

    static Permission required(EngineRequest request) {
        String requestLine = request.toString();
        if (READ_REQUESTS.matcher(requestLine).matches()) {
            return Permission.READ;
        }
        return OPERATOR_REQUESTS.entrySet().stream()
                .filter(entry -> entry.getValue().matcher(requestLine).matches())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(Permission.MANAGE_ENGINE);
    }

    /**
     * Returns whether a {@code docker top} request passes options to {@code ps}, which runs as root and can show the
     * environment of processes. Engine versions parse query strings differently, so any query other than an empty
     * {@code ps_args} counts as options.
     *
     * @param query the raw query string
     */
    static boolean hasPsOptions(EngineRequest request, String query) {
        return TOP_REQUEST.matcher(request.toString()).matches() && !QUERIES_WITHOUT_PS_OPTIONS.contains(query);
    }
}
