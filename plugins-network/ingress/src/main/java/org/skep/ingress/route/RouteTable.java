package org.skep.ingress.route;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.text.Texts;

/**
 * The routes that the services' labels and the settings declare.
 *
 * @param ignored the invalid and conflicting routes, which can be stored while the plug-in is stopped
 */
public record RouteTable(List<Site> sites, List<Ignored> ignored) {

    /** A route that is not served. */
    public record Ignored(String serviceName, String text, String reason) {}

    private record Candidate(Site.Binding binding, boolean served, Instant createdAt) {}

    public static RouteTable of(SwarmView view) {
        Map<String, Site.Binding> served = Site.stored(view).stream()
                .flatMap(site -> site.bindings().stream())
                .collect(Collectors.toMap(RouteTable::key, binding -> binding));
        List<Ignored> ignored = new ArrayList<>();
        List<Candidate> candidates = new ArrayList<>();
        for (ServiceInfo service : view.services()) {
            int ignoredBefore = ignored.size();
            for (String text : service.effectiveDefinition().values(Route.OPTION)) {
                try {
                    RouteValidator.checkMode(service.effectiveDefinition());
                    Site.Binding binding = new Site.Binding(service.id(), service.name(), RouteParser.parse(text));
                    Optional<Site.Binding> previous = Optional.ofNullable(served.get(key(binding)));
                    Site.Binding next = previous.map(binding::replacing).orElse(binding);
                    candidates.add(new Candidate(next, previous.isPresent(), service.createdAt()));
                } catch (SkepException e) {
                    ignored.add(new Ignored(service.name(), Texts.line(text), e.getMessage()));
                }
            }
            if (ignored.size() > ignoredBefore) {
                keepProtectedRoutes(service, served.values(), candidates);
            }
        }
        // Add the served routes first, so that a conflicting label cannot take over a running site.
        candidates.sort(Comparator.comparing((Candidate candidate) -> !candidate.served())
                .thenComparing(Candidate::createdAt));
        SiteBuilder sites = new SiteBuilder();
        IngressSettings.dashboard(view).ifPresent(sites::addDashboard);
        for (Candidate candidate : candidates) {
            Site.Binding binding = candidate.binding();
            try {
                sites.add(binding);
            } catch (SkepException e) {
                ignored.add(new Ignored(binding.serviceName(), binding.route().address(), e.getMessage()));
            }
        }
        return new RouteTable(sites.build(), List.copyOf(ignored));
    }

    /** An invalid route may be a mistyped protected route, whose requests would otherwise go to a shorter prefix. */
    private static void keepProtectedRoutes(
            ServiceInfo service, Collection<Site.Binding> served, List<Candidate> candidates) {
        Set<String> declared =
                candidates.stream().map(candidate -> key(candidate.binding())).collect(Collectors.toSet());
        served.stream()
                .filter(binding -> binding.serviceId().equals(service.id())
                        && binding.route().options().protects())
                .filter(binding -> !declared.contains(key(binding)))
                .forEach(binding -> candidates.add(new Candidate(binding, true, service.createdAt())));
    }

    /** Uses the name of the service, because the ID changes when a backup is restored. */
    private static String key(Site.Binding binding) {
        return binding.serviceName() + " " + binding.route().address();
    }
}
