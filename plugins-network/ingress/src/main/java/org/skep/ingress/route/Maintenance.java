package org.skep.ingress.route;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.text.Texts;

/**
 * A maintenance page. The page is not part of a service's specification, so a deploy does not remove the page.
 *
 * @param target a host name, which covers all its routes, or the host name and path of one route
 */
public record Maintenance(String target, String message) {

    public static final ResourceType<Maintenance> TYPE =
            ResourceType.of("maintenance", Maintenance.class).deliveredToNodes();

    public static final String DEFAULT_MESSAGE = "Please try again later.";

    public static List<Maintenance> all(SwarmView view) {
        return view.resources(TYPE).stream().map(Resource::value).toList();
    }

    /** A target can be longer than the name of a resource. */
    public static String nameOf(String target) {
        return Texts.digest(target);
    }

    /** Returns the targets that cover a route, the most specific first. */
    public static List<String> targetsOf(Route route) {
        return List.of(route.address(), route.host());
    }

    /** Returns the targets that cover a route of the sites. */
    public static Set<String> targetsOf(List<Site> sites) {
        return Site.routes(sites).flatMap(route -> targetsOf(route).stream()).collect(Collectors.toSet());
    }
}
