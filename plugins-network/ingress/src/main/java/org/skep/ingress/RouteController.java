package org.skep.ingress;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.ingress.acme.AcmeAccount;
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
        List<Site> sites = RouteTable.of(view).sites();
        Map<String, Site> obsolete = new HashMap<>();
        Site.stored(view).forEach(site -> obsolete.put(site.host(), site));
        List<Site> changed = new ArrayList<>();
        int routes = 0;
        for (Site site : sites) {
            // The change causes another call, which writes the remaining sites.
            if (!site.equals(obsolete.remove(site.host())) && routes < MAX_ROUTES_PER_TRANSACTION) {
                changed.add(site);
                routes += site.bindings().size();
            }
        }
        Optional<ProxySettings> settings = sites.isEmpty()
                ? Optional.empty()
                : Optional.of(ProxySettings.desired(
                        view,
                        sites,
                        AcmeAccount.of(view).map(AcmeAccount::thumbprint).orElse("")));
        Set<String> targets = Maintenance.targetsOf(sites);
        List<String> unusedPages = view.resources(Maintenance.TYPE).stream()
                .filter(page -> !targets.contains(page.value().target()))
                .map(Resource::name)
                .toList();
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
        boolean awaitsTasks = view.services().stream()
                .filter(RouteTable::isReplacingTasks)
                .flatMap(service -> service.servingDefinitions().stream())
                .anyMatch(service -> service.option(Route.OPTION).isPresent());
        return awaitsTasks ? Optional.of(POLL_INTERVAL) : Optional.empty();
    }
}
