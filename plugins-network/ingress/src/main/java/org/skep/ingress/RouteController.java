package org.skep.ingress;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.WorkQueue;
import org.skep.ingress.acme.AcmeAccount;
import org.skep.ingress.route.IngressSettings;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.ProxySettings;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.RouteTable;
import org.skep.ingress.route.Site;

/** Publishes the routes and the proxy's settings to the nodes. */
@Component(service = Controller.class)
public final class RouteController implements Controller {

    /** Keeps a transaction within its size limit, even if every site has the largest size. */
    private static final int MAX_ROUTES_PER_TRANSACTION = 2_000;

    /** Replaces a watch of all tasks, which would also run this controller while there is no update. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The routes of these services change when their last old task stops. */
    private static final Index<ServiceInfo> REPLACING_TASKS = Index.matching(service -> RouteTable.isReplacingTasks(
                    service)
            && service.servingDefinitions().stream()
                    .anyMatch(definition -> definition.option(Route.OPTION).isPresent()));

    private final WorkQueue queue = new WorkQueue(this::affectedHosts);

    /** The services that unsuccessful releases had replaced in the last call. The list can shrink without a change. */
    private List<ServiceDefinition> replaced = List.of();

    /** The IDs of the services that were replacing tasks, and still had old tasks, in the last call. */
    private Set<String> withOldTasks = Set.of();

    @Override
    public String name() {
        return "routes";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SERVICES, Topic.STACKS, Topic.NODES, Topic.RESOURCES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();
        Instant now = swarm.now();
        Set<String> hosts = new TreeSet<>(queue.pending(view, now));
        List<Site> sites;
        if (RouteTable.mayReachLimit(view, hosts.size())) {
            // Which host names are served then depends on all other host names.
            sites = RouteTable.of(view).sites();
            Stream.concat(sites.stream(), Site.stored(view).stream()).forEach(site -> hosts.add(site.host()));
        } else {
            sites = RouteTable.sitesOf(view, hosts);
        }
        write(swarm, view, hosts, sites).forEach(host -> queue.done(host, Optional.empty()));
        return view.servicesBy(REPLACING_TASKS).keys().isEmpty() ? Optional.empty() : Optional.of(POLL_INTERVAL);
    }

    private Collection<String> affectedHosts(SwarmChanges changes) {
        SwarmView view = changes.view();
        Set<String> hosts = new HashSet<>(changes.resourceNames(Site.TYPE));
        List<String> replacing =
                view.servicesBy(REPLACING_TASKS).stream().map(ServiceInfo::id).toList();
        Set<String> before = withOldTasks;
        withOldTasks = replacing.stream()
                .filter(id -> RouteTable.hasOldTasks(view, id))
                .collect(Collectors.toSet());
        Stream.concat(
                        changes.serviceIds().stream(),
                        replacing.stream().filter(id -> before.contains(id) != withOldTasks.contains(id)))
                .flatMap(id -> RouteTable.hostsOf(view, id))
                .forEach(hosts::add);
        if (changes.complete()) {
            IngressSettings.dashboard(view).map(Route::host).ifPresent(hosts::add);
        }
        List<ServiceDefinition> current = view.replacedDefinitions();
        if (!hosts.isEmpty() || !current.equals(replaced)) {
            Stream.concat(replaced.stream(), current.stream())
                    .flatMap(RouteTable::hosts)
                    .forEach(hosts::add);
        }
        replaced = current;
        return hosts;
    }

    /**
     * @param sites the desired sites of the host names
     * @return the host names whose sites are now up to date
     */
    private static Set<String> write(Swarm swarm, SwarmView view, Set<String> hosts, List<Site> sites)
            throws InterruptedException {
        Map<String, Site> obsolete = new HashMap<>();
        hosts.forEach(host -> view.get(Site.TYPE, host).ifPresent(site -> obsolete.put(host, site)));
        boolean hasSites = !sites.isEmpty() || Site.count(view) > obsolete.size();
        Set<String> written = new HashSet<>(hosts);
        List<Site> changed = new ArrayList<>();
        int routes = 0;
        for (Site site : sites) {
            if (site.equals(obsolete.remove(site.host()))) {
                continue;
            }
            if (routes < MAX_ROUTES_PER_TRANSACTION) {
                changed.add(site);
                routes += site.bindings().size();
            } else {
                // The change causes another call, which writes the remaining sites.
                written.remove(site.host());
            }
        }
        Optional<ProxySettings> settings = hasSites
                ? Optional.of(ProxySettings.desired(
                        view, AcmeAccount.of(view).map(AcmeAccount::thumbprint).orElse("")))
                : Optional.empty();
        List<String> unusedPages = findUnusedPages(view, hosts, sites);
        if (!changed.isEmpty()
                || !obsolete.isEmpty()
                || !unusedPages.isEmpty()
                || !settings.equals(ProxySettings.of(view))) {
            swarm.update(tx -> {
                obsolete.keySet().forEach(host -> tx.delete(Site.TYPE, host));
                unusedPages.forEach(name -> tx.delete(Maintenance.TYPE, name));
                changed.forEach(site -> tx.put(Site.TYPE, site.host(), site));
                settings.ifPresentOrElse(
                        value -> tx.put(ProxySettings.TYPE, ProxySettings.NAME, value),
                        () -> tx.delete(ProxySettings.TYPE, ProxySettings.NAME));
            });
        }
        return written;
    }

    private static List<String> findUnusedPages(SwarmView view, Set<String> hosts, List<Site> sites) {
        Set<String> targets = Maintenance.targetsOf(sites);
        return view.resources(Maintenance.TYPE).stream()
                .filter(page -> {
                    String target = page.value().target();
                    String host = Route.hostOf(target);
                    return !(hosts.contains(host)
                                    ? targets
                                    : Maintenance.targetsOf(
                                            view.get(Site.TYPE, host).stream().toList()))
                            .contains(target);
                })
                .map(Resource::name)
                .toList();
    }
}
