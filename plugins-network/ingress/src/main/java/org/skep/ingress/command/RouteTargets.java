package org.skep.ingress.command;

import java.util.List;
import java.util.Locale;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Candidates;
import org.skep.api.swarm.Swarm;
import org.skep.ingress.route.LimitedRoutes;
import org.skep.ingress.text.Texts;

/** Completes the host names and routes of the swarm. */
@Component(service = Candidates.class)
public final class RouteTargets extends Candidates {

    private final Swarm swarm;

    @Activate
    public RouteTargets(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    /** Converts an argument to the form of a route's address. */
    static String normalize(String text) {
        int slash = text.contains("/") ? text.indexOf('/') : text.length();
        return text.substring(0, slash).toLowerCase(Locale.ROOT)
                + text.substring(slash).replaceFirst("/$", "");
    }

    static SkepException notFound(String target) {
        return SkepException.user(
                ErrorCodes.NOT_FOUND, "no such route: " + Texts.line(target), "\"route ls\" lists the routes");
    }

    @Override
    protected List<String> values() {
        return swarm.findLocalView().stream()
                .flatMap(view -> LimitedRoutes.targets(view).stream())
                .sorted()
                .toList();
    }
}
