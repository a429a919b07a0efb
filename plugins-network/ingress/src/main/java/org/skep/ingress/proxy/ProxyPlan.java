package org.skep.ingress.proxy;

import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.certificate.SharedCertificates;
import org.skep.ingress.route.ProxySettings;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.Tls;

/**
 * The desired state of this node's proxy. An update plans only the affected sites, and the maps record which of their
 * entries have changed. Only {@link #remoteServers} is thread-safe.
 */
final class ProxyPlan {

    /** @param host the host name or wildcard for which the proxy presents the certificate */
    record ServedCertificate(String host, HostCertificate certificate) {}

    private final SharedMap<String> hosts = new SharedMap<>();
    private final SharedMap<RouteAction> routes = new SharedMap<>();
    private final SharedMap<Set<Server>> pools = new SharedMap<>();
    private final SharedMap<ServedCertificate> certificates = new SharedMap<>();
    private final Map<RuleMap, SharedMap<String>> rules = new EnumMap<>(RuleMap.class);
    private final SharedMap<Integer> stripDepths = new SharedMap<>();
    private final SharedMap<Boolean> limitedPools = new SharedMap<>();
    private final SharedMap<Boolean> unreachableServices = new SharedMap<>();
    private final SharedMap<Server> remoteServers = new SharedMap<>();

    /** The hosts that are not planned yet. If an update fails, the next update plans these hosts. */
    private final Set<String> pendingHosts = new TreeSet<>();

    private final String dashboard;
    private final Optional<String> publishAddress;

    // These fields are null until the first update.
    private ProxyInputs inputs;
    private TaskServers servers;
    private OptionMaps optionMaps;

    /** {@link ProxyOptions} describes the parameters. */
    ProxyPlan(String dashboard, Optional<String> publishAddress) {
        this.dashboard = dashboard;
        this.publishAddress = publishAddress;
        Stream.of(RuleMap.values()).forEach(map -> rules.put(map, new SharedMap<>()));
    }

    void update(ProxyInputs next) {
        ProxyInputs.Common common = next.common();
        pendingHosts.addAll(inputs == null ? next.sites().keySet() : next.affectedHosts(inputs));
        if (inputs == null || !common.equals(inputs.common())) {
            optionMaps = new OptionMaps(common.passwords(), common.maintenance());
            servers = new TaskServers(common.map(), common.source(), common.splits());
            rules.get(RuleMap.PASSWORDS).replace("", optionMaps.digests());
        }
        inputs = next;
        Map<String, Set<Server>> plannedPools = new HashMap<>();
        for (String host : pendingHosts) {
            Optional<Site> site = Optional.ofNullable(next.sites().get(host));
            planHost(host, site);
            planRoutes(host, site.map(Site::bindings).orElse(List.of()), plannedPools);
        }
        pendingHosts.clear();
        pools.changedKeys().forEach(this::planServers);
    }

    private void planHost(String host, Optional<Site> site) {
        List<Site> wildcard =
                Stream.ofNullable(inputs.sites().get(Route.wildcardOf(host))).toList();
        Map<String, HostCertificate> available = inputs.certificates();
        Optional<ServedCertificate> served = site.flatMap(
                        new SharedCertificates(wildcard, name -> Optional.ofNullable(available.get(name)))::nameFor)
                .map(name -> new ServedCertificate(name, available.get(name)));
        certificates.replace(
                host,
                served.map(found -> Map.of(found.certificate().id(), found)).orElse(Map.of()));
        Map<RuleMap, Map<String, String>> options = site.map(optionMaps::of).orElse(Map.of());
        for (RuleMap map : List.of(RuleMap.OPTIONS, RuleMap.CLIENTS, RuleMap.PATHS)) {
            rules.get(map).replace(host, options.getOrDefault(map, Map.of()));
        }
        hosts.replace(
                host,
                site.map(found -> Map.of(host, hostValue(found, options.containsKey(RuleMap.PATHS))))
                        .orElse(Map.of()));
    }

    private String hostValue(Site site, boolean checksPaths) {
        String scheme = site.tls().enabled() ? "https" : "http";
        String thumbprint =
                site.tls().equals(Tls.ACME) ? inputs.common().settings().accountThumbprint() : "";
        return String.join(
                "|", scheme, thumbprint.isEmpty() ? "-" : thumbprint, site.host(), checksPaths ? "checked" : "-");
    }

    /** @param plannedPools the pools that this update has already planned for other sites */
    private void planRoutes(String host, List<Site.Binding> bindings, Map<String, Set<Server>> plannedPools) {
        Map<String, RouteAction> actions = new HashMap<>();
        Map<String, Set<Server>> members = new HashMap<>();
        Map<String, Integer> depths = new HashMap<>();
        Map<String, Boolean> limited = new HashMap<>();
        Map<String, Boolean> unreachable = new HashMap<>();
        for (Site.Binding binding : bindings) {
            RouteAction action = RouteAction.of(binding);
            actions.put(action.address() + "/", action);
            if (action.strippedSegments() > 0) {
                depths.put(Integer.toString(action.strippedSegments()), action.strippedSegments());
            }
            if (action.hasPool()) {
                members.put(action.pool(), plannedPools.computeIfAbsent(action.pool(), pool -> servers.of(binding)));
                if (binding.route().options().maxBody() > 0) {
                    limited.put(action.pool(), true);
                }
                if (servers.hasUnreachableTask(binding.serviceId())) {
                    unreachable.put(binding.serviceName(), true);
                }
            }
        }
        routes.replace(host, actions);
        pools.replace(host, members);
        stripDepths.replace(host, depths);
        limitedPools.replace(host, limited);
        unreachableServices.replace(host, unreachable);
    }

    private void planServers(String pool) {
        Set<Server> members = pools.entries().getOrDefault(pool, Set.of());
        rules.get(RuleMap.IDLE_SERVERS)
                .replace(
                        pool,
                        members.stream()
                                .filter(server -> server.weight() == 0)
                                .collect(Collectors.toMap(Server::name, server -> OptionMaps.PRESENT)));
        remoteServers.replace(
                pool,
                members.stream()
                        .filter(servers::crossesOverlay)
                        .collect(Collectors.toMap(server -> pool + "/" + server.name(), server -> server)));
    }

    ProxyOptions options() {
        ProxySettings settings = inputs.common().settings();
        return new ProxyOptions(
                settings.httpPort(),
                settings.httpsPort(),
                settings.trustedProxies(),
                settings.proxyProtocolPeers(),
                settings.clientIpHeader(),
                stripDepths.entries().values().stream().sorted().toList(),
                new TreeSet<>(limitedPools.entries().keySet()),
                dashboard,
                publishAddress,
                inputs.common().source().isPresent() || !inputs.common().map().encryptsIngress());
    }

    /**
     * Returns {@code SCHEME|THUMBPRINT|HOST|PATHS} by host name. The thumbprint is a hyphen unless the host uses
     * ACME. The last field is {@code checked} if the host
     * has entries in {@link RuleMap#PATHS}.
     */
    SharedMap<String> hosts() {
        return hosts;
    }

    /** Returns the actions by {@code HOST/PATH/}. The final slash makes a prefix match whole segments. */
    SharedMap<RouteAction> routes() {
        return routes;
    }

    /** Returns the servers by {@link RouteAction#pool}. */
    SharedMap<Set<Server>> pools() {
        return pools;
    }

    /** Returns the certificates by ID. */
    SharedMap<ServedCertificate> certificates() {
        return certificates;
    }

    SharedMap<String> rules(RuleMap map) {
        return rules.get(map);
    }

    /** Returns the name of a routed service that has tasks on an overlay network, if this node has no such networks. */
    Optional<String> findUnreachableService() {
        return unreachableServices.entries().keySet().stream().findFirst();
    }

    /** Returns a view of the servers that this node reaches through the ingress network. */
    Collection<Server> remoteServers() {
        return remoteServers.entries().values();
    }

    boolean hasChanges() {
        return allMaps().anyMatch(map -> !map.changedKeys().isEmpty());
    }

    /** Records that the proxy has received all changes. */
    void clearChanges() {
        allMaps().forEach(SharedMap::clearChanges);
    }

    private Stream<SharedMap<?>> allMaps() {
        return Stream.concat(
                Stream.of(
                        hosts,
                        routes,
                        pools,
                        certificates,
                        stripDepths,
                        limitedPools,
                        unreachableServices,
                        remoteServers),
                rules.values().stream());
    }
}
