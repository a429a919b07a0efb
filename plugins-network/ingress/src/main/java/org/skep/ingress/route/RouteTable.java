package org.skep.ingress.route;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.ingress.text.Texts;

/**
 * The routes that the services' labels and the settings declare.
 *
 * @param ignored the invalid and conflicting routes, which can be stored while the plug-in is stopped
 */
public record RouteTable(List<Site> sites, List<Ignored> ignored) {

    /** A route that is not served. */
    public record Ignored(String serviceName, String text, String reason) {}

    /** @param secondary whether the route exists only during an update, and yields to the routes of other services */
    private record Candidate(Site.Binding binding, boolean secondary, boolean served, Instant createdAt) {}

    /** The services by the host names in their routes. */
    private static final Index<ServiceInfo> BY_HOST =
            Index.of(service -> service.servingDefinitions().stream().flatMap(RouteTable::hosts));

    public static RouteTable of(SwarmView view) {
        return of(view, view.services(), Site.stored(view), host -> true);
    }

    /** Returns the sites of some host names. Ignores the limit on the number of host names. */
    public static List<Site> sitesOf(SwarmView view, Set<String> hosts) {
        // A host name can repeat the routes of its wildcard.
        Set<String> needed = hosts.stream()
                .flatMap(host -> Stream.of(host, Route.wildcardOf(host)))
                .collect(Collectors.toSet());
        List<Site> stored = needed.stream()
                .flatMap(host -> view.get(Site.TYPE, host).stream())
                .toList();
        Map<String, ServiceInfo> services = new TreeMap<>();
        needed.stream()
                .flatMap(view.servicesBy(BY_HOST)::get)
                .forEach(service -> services.put(service.name(), service));
        stored.stream()
                .flatMap(site -> site.bindings().stream())
                .flatMap(binding -> view.service(binding.serviceId()).stream())
                .forEach(service -> services.put(service.name(), service));
        return of(view, services.values(), stored, needed::contains).sites().stream()
                .filter(site -> hosts.contains(site.host()))
                .toList();
    }

    /** Whether the limit on the number of host names may apply if some host names are added. */
    public static boolean mayReachLimit(SwarmView view, int addedHosts) {
        return Site.count(view) + addedHosts > SiteBuilder.MAX_HOSTS;
    }

    /** Returns the host names that the service's routes have now, or had when the sites were stored. */
    public static Stream<String> hostsOf(SwarmView view, String serviceId) {
        return Stream.concat(
                view.service(serviceId).stream().flatMap(BY_HOST::keys),
                Site.ofService(view, serviceId).map(Site::host));
    }

    public static Stream<String> hosts(ServiceDefinition service) {
        return parse(service).stream().map(Route::host);
    }

    /** @param stored the stored sites of the selected host names */
    private static RouteTable of(
            SwarmView view, Collection<ServiceInfo> services, List<Site> stored, Predicate<String> hosts) {
        Map<String, Site.Binding> served = stored.stream()
                .flatMap(site -> site.bindings().stream())
                .collect(Collectors.toMap(RouteTable::key, binding -> binding));
        List<Ignored> ignored = new ArrayList<>();
        List<Candidate> candidates = new ArrayList<>();
        for (ServiceInfo service : services) {
            int ignoredBefore = ignored.size();
            ServingRoutes routes = servingRoutes(service, view, ignored);
            BiConsumer<Route, Boolean> add = (route, secondary) -> {
                Site.Binding binding = new Site.Binding(
                        service.id(),
                        service.name(),
                        route,
                        List.of(),
                        service.definition().stopped());
                Optional<Site.Binding> previous = Optional.ofNullable(served.get(key(binding)));
                candidates.add(new Candidate(
                        binding.withOtherForms(routes.otherForm(route), previous),
                        secondary,
                        previous.isPresent(),
                        service.createdAt()));
            };
            routes.primary().forEach(route -> add.accept(route, false));
            routes.secondary().forEach(route -> add.accept(route, true));
            if (ignored.size() > ignoredBefore) {
                keepProtectedRoutes(service, served.values(), candidates);
            }
        }
        candidates.removeIf(candidate -> !hosts.test(candidate.binding().route().host()));
        // Add the served routes first, so that a conflicting label cannot take over a running site.
        candidates.sort(Comparator.comparing(Candidate::secondary)
                .thenComparing(candidate -> !candidate.served())
                .thenComparing(Candidate::createdAt));
        SiteBuilder sites = new SiteBuilder();
        IngressSettings.dashboard(view)
                .filter(route -> hosts.test(route.host()))
                .ifPresent(sites::addDashboard);
        for (Candidate candidate : candidates) {
            Site.Binding binding = candidate.binding();
            try {
                sites.add(binding);
            } catch (SkepException e) {
                if (!candidate.secondary()) {
                    ignored.add(
                            new Ignored(binding.serviceName(), binding.route().address(), e.getMessage()));
                }
            }
        }
        List<Site> declared =
                sites.build().stream().map(new SharedTls(view)::apply).toList();
        return new RouteTable(new ReplacedRoutes(view).apply(declared), List.copyOf(ignored));
    }

    /** Whether the service's routes change when its last old task stops. */
    public static boolean isReplacingTasks(ServiceInfo service) {
        return service.updateState() == ServiceInfo.UpdateState.UPDATING && isPromoted(service);
    }

    public static boolean hasOldTasks(SwarmView view, String serviceId) {
        return view.tasks(serviceId).stream()
                .anyMatch(task -> task.outdated() && task.state() == TaskInfo.State.RUNNING);
    }

    private static boolean isPromoted(ServiceInfo service) {
        return service.effectiveDefinition().equals(service.definition());
    }

    private static ServingRoutes servingRoutes(ServiceInfo service, SwarmView view, List<Ignored> ignored) {
        List<ServiceDefinition> definitions = service.servingDefinitions();
        List<Route> next = parse(definitions.getLast(), ignored);
        List<Route> old = definitions.size() == 1 ? next : parse(definitions.get(0));
        if (!isReplacingTasks(service)) {
            return new ServingRoutes(old, next, isPromoted(service));
        }
        boolean isUpdate = definitions.stream().distinct().count() > 1;
        // The service does not store the revision that a rollback replaces, but that revision's routes are served.
        List<Route> stored = Site.ofService(view, service.id())
                .flatMap(site -> site.bindings().stream())
                .filter(binding -> binding.serviceId().equals(service.id()))
                .map(Site.Binding::route)
                // A user's change of a password or a subnet applies to both revisions at once.
                .map(route -> next.stream()
                        .filter(changed -> isUpdate
                                && changed.address().equals(route.address())
                                && protectsInSameWays(changed.options(), route.options()))
                        .findFirst()
                        .orElse(route))
                .toList();
        return new ServingRoutes(
                hasOldTasks(view, service.id()) ? (old.equals(next) ? stored : old) : next, next, true);
    }

    private static boolean protectsInSameWays(RouteOptions changed, RouteOptions served) {
        return (served.authSecret().isEmpty() || !changed.authSecret().isEmpty())
                && (served.allow().isEmpty() || !changed.allow().isEmpty());
    }

    private static List<Route> parse(ServiceDefinition service, List<Ignored> ignored) {
        List<Route> routes = new ArrayList<>();
        for (String text : service.values(Route.OPTION)) {
            try {
                RouteValidator.checkMode(service);
                routes.add(RouteParser.parse(text));
            } catch (SkepException e) {
                ignored.add(new Ignored(service.name(), Texts.line(text), e.getMessage()));
            }
        }
        return routes;
    }

    /** Returns the valid routes of a service. */
    public static List<Route> parse(ServiceDefinition service) {
        return parse(service, new ArrayList<>());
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
                .forEach(binding -> candidates.add(new Candidate(binding, false, true, service.createdAt())));
    }

    /** Uses the name of the service, because the ID changes when a backup is restored. */
    private static String key(Site.Binding binding) {
        return binding.serviceName() + " " + binding.route().address();
    }
}
