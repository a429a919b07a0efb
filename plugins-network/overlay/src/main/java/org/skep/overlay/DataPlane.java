package org.skep.overlay;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.overlay.config.ContainerAddresses;
import org.skep.overlay.config.DataPlaneConfig;
import org.skep.overlay.config.IngressPort;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.config.PortReservations;
import org.skep.overlay.firewall.ConntrackCleaner;
import org.skep.overlay.firewall.Firewall;
import org.skep.overlay.firewall.ServiceRules;
import org.skep.overlay.firewall.ServiceRulesCache;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.ipv6.Ipv6DataPlane;
import org.skep.overlay.link.OverlayLinks;
import org.skep.overlay.routing.PolicyRouting;
import org.skep.overlay.wireguard.WireGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles this host's routes and firewall rules with the network map, and selects the networks that {@link
 * HostOverlays} sets up. Every step is idempotent, so a failed call can simply be repeated. Not thread-safe.
 */
public final class DataPlane {

    private static final Logger LOG = LoggerFactory.getLogger(DataPlane.class);

    private final HostSystem host;
    private final HostOverlays networks;
    private final OverlayLinks links;
    private final WireGuard wireGuard;
    private final Firewall firewall;
    private final PolicyRouting routing;
    private final Ipv6DataPlane ipv6;
    private final ConntrackCleaner conntrack;
    private final PortReservations ports;
    private final ServiceRulesCache serviceRulesCache = new ServiceRulesCache();

    /** A live view of the networks that are set up on this host, by ID. */
    private final Map<String, OverlayNetwork> overlays;

    /** The IDs of the networks that tasks have requested since the daemon started. */
    private final Set<String> neededByTasks = new HashSet<>();

    /** Whether the last map required a network without tasks, even if that network could not be set up. */
    private boolean networkRequired;

    /** Whether the map comes from the managers and not from this host's cache. */
    private boolean mapIsCurrent = true;

    private volatile Optional<NetworkMap> appliedMap = Optional.empty();

    private ContainerAddresses containers = ContainerAddresses.NONE;
    private int nameServerPort = DnsServerBinding.PORT;
    private List<String> addressWarnings = List.of();

    public DataPlane(HostSystem host, BridgeNetworks bridges, PortReservations ports, WireGuard wireGuard) {
        this.host = host;
        this.links = new OverlayLinks(host);
        this.firewall = new Firewall(host);
        this.routing = new PolicyRouting(host);
        this.conntrack = new ConntrackCleaner(host);
        this.ipv6 = new Ipv6DataPlane(host, conntrack);
        this.ports = ports;
        this.wireGuard = wireGuard;
        this.networks = new HostOverlays(host, bridges, links, wireGuard, routing, ipv6);
        this.overlays = networks.byId();
    }

    /**
     * Sets whether the map is current. A cached map may be older than the kernel's state, so it must not overwrite that
     * state.
     */
    public void setMapCurrent(boolean current) {
        if (current && !mapIsCurrent) {
            // Reload the engine's networks, because the current map may have networks that the cached map lacked.
            networks.invalidate();
        }
        mapIsCurrent = current;
    }

    /** Sets up a network for tasks on this host. */
    public OverlayNetwork ensure(NetworkMap map, NetworkDescription network) throws InterruptedException {
        OverlayNetwork overlay = Optional.ofNullable(map.networks().get(network.id()))
                .flatMap(OverlayNetwork::of)
                .orElseThrow(() -> SkepException.state(
                        "NETWORK_UNKNOWN", "this node has no address on network " + network.name() + " yet", ""));
        neededByTasks.add(network.id());
        networks.loadExisting(map, mapIsCurrent);
        networks.setUp(network, overlay);
        applyToKernel(map);
        return overlay;
    }

    /** Records that no task on this host needs the network any more, and removes the network if it is unused. */
    public void release(NetworkMap map, String networkId) throws InterruptedException {
        neededByTasks.remove(networkId);
        networks.loadExisting(map, mapIsCurrent);
        OverlayNetwork overlay = overlays.get(networkId);
        if (overlay != null && !isNeededWithoutTasks(map, overlay)) {
            networks.tearDown(overlay);
        }
        applyToKernel(map);
    }

    /** Records that a task has started on the network, or was found running on it. */
    void onTaskConnected(NetworkMap map, String networkId) throws InterruptedException {
        neededByTasks.add(networkId);
        networks.loadExisting(map, mapIsCurrent);
        OverlayNetwork overlay = overlays.get(networkId);
        if (overlay != null) {
            links.enableHairpin(overlay);
        }
    }

    /** Updates the rules after standalone containers have changed. */
    public void updateContainers(NetworkMap map, ContainerAddresses addresses) throws InterruptedException {
        if (!containers.equals(addresses)) {
            containers = addresses;
            reconcile(map);
        }
    }

    /** Returns a warning for each missing host feature or setting. */
    public List<String> warnings() {
        return Stream.of(
                        wireGuard.warnings().stream(),
                        ipv6.warnings().stream(),
                        firewall.warnings().stream(),
                        addressWarnings.stream(),
                        networks.neighborLimitWarning().stream())
                .flatMap(lines -> lines)
                .toList();
    }

    /**
     * Sets the DNS server's port.
     *
     * @return whether the port changed, in which case the caller must call {@link #reconcile}
     */
    boolean setNameServerPort(int port) {
        boolean changed = port != nameServerPort;
        nameServerPort = port;
        return changed;
    }

    /**
     * Returns a description of each link, route or rule in the kernel that differs from what this class has written.
     */
    public List<String> findDrift() throws InterruptedException {
        List<String> drift = new ArrayList<>();
        overlays.values().stream()
                .filter(overlay -> !links.areUp(overlay))
                .forEach(overlay ->
                        drift.add("interface " + overlay.bridge() + " or " + overlay.tunnel() + " is missing or down"));
        if (drift.isEmpty()) {
            drift.addAll(firewall.findDrift());
            drift.addAll(ipv6.findDrift());
            drift.addAll(routing.findDrift());
        }
        return drift;
    }

    /** Returns the map that the kernel's rules reflect, or empty before the first write. Thread-safe. */
    Optional<NetworkMap> appliedMap() {
        return appliedMap;
    }

    public Collection<OverlayNetwork> overlays() {
        return List.copyOf(overlays.values());
    }

    boolean isInUse() {
        return networkRequired || !overlays.isEmpty() || !ports.conflicts().isEmpty();
    }

    /** Updates the rules of the networks that are set up, without a call to the engine. */
    void updateRules(NetworkMap map) throws InterruptedException {
        if (!overlays.isEmpty()
                && appliedMap.filter(applied -> !applied.equals(map)).isPresent()) {
            applyToKernel(map);
        }
    }

    /** Brings this host in line with the map. */
    public void reconcile(NetworkMap map) throws InterruptedException {
        networks.loadExisting(map, mapIsCurrent);
        Optional<SkepException> failure = Optional.empty();
        networkRequired = false;
        for (SwarmNetwork network : map.networks().values()) {
            Optional<OverlayNetwork> required =
                    OverlayNetwork.of(network).filter(overlay -> isNeededWithoutTasks(map, overlay));
            if (required.isPresent()) {
                networkRequired = true;
                try {
                    networks.setUp(network.description(), required.get());
                } catch (SkepException e) {
                    failure = networks.isUnsupported(required.get()) ? failure : Optional.of(e);
                }
            }
        }
        List<OverlayNetwork> idle = overlays.values().stream()
                .filter(overlay -> overlay.ingress() || overlay.containerRange().isPresent())
                .filter(overlay -> !neededByTasks.contains(overlay.networkId()) && !isNeededWithoutTasks(map, overlay))
                .toList();
        for (OverlayNetwork overlay : idle) {
            networks.tearDown(overlay);
        }
        applyToKernel(map);
        // Throw last, so that one failed network does not block updates to the others.
        failure = failure.or(networks::adoptionFailure);
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    /**
     * Restores interfaces and rules that another program has removed, and retries published ports that were in use.
     * Runs every few seconds, so it must be cheap.
     */
    public void quickCheck(NetworkMap map) throws InterruptedException {
        if (!mapIsCurrent && firewall.hasTableFromPreviousRun()) {
            return;
        }
        if (!isIntact()) {
            invalidate();
            fullCheck(map);
        } else if (!ports.conflicts().isEmpty()) {
            reconcile(map);
        }
    }

    /**
     * Runs {@link #quickCheck} for a task that has just started. A failure is ignored if the task's networks are
     * intact, so that another network's failure does not fail the task.
     *
     * @param names the engine's names of the task's networks
     * @return true if the check passed for all networks; false if only the task's networks are known to be intact
     * @throws SkepException if the task's networks are not intact
     */
    boolean verifyTaskNetworks(NetworkMap map, Collection<String> names) throws InterruptedException {
        try {
            quickCheck(map);
            return true;
        } catch (SkepException e) {
            boolean routed = map.networks().values().stream()
                    .flatMap(network -> OverlayNetwork.of(network).stream())
                    .filter(overlay -> names.contains(overlay.name()))
                    .allMatch(overlay -> overlays.containsValue(overlay) && routing.isRouted(overlay));
            if (!routed || !isIntact()) {
                throw e;
            }
            LOG.debug("Networks {} are intact despite a failure", names, e);
            return false;
        }
    }

    private boolean isIntact() throws InterruptedException {
        return overlays.isEmpty()
                || overlays.values().stream().allMatch(links::areUp)
                        && firewall.isIntact()
                        && ipv6.isIntact()
                        && routing.findDrift().isEmpty();
    }

    private void invalidate() {
        LOG.info("Another program has changed the interfaces, routes or rules of overlay networks; restoring them");
        links.invalidate();
        firewall.invalidate();
        ipv6.invalidate();
        routing.invalidate();
        networks.invalidate();
    }

    /** Checks everything, including changes that {@link #quickCheck} cannot detect. */
    public void fullCheck(NetworkMap map) throws InterruptedException {
        if (mapIsCurrent && !findDrift().isEmpty()) {
            invalidate();
        }
        ipv6.invalidateEntries();
        reconcile(map);
        for (OverlayNetwork overlay : overlays.values()) {
            links.enableHairpin(overlay);
        }
    }

    /**
     * Removes all overlay state from this host.
     *
     * @throws SkepException if containers still use a network
     */
    void clear() throws InterruptedException {
        neededByTasks.clear();
        networkRequired = false;
        ports.close();
        boolean allRemoved = networks.removeAll();
        wireGuard.tearDown();
        firewall.remove();
        ipv6.remove();
        routing.remove();
        if (!allRemoved) {
            throw SkepException.resource(
                    "NETWORKS_LEFT_BEHIND",
                    "cannot remove the overlay networks: containers still use them",
                    "remove the containers with \"docker rm\"",
                    null);
        }
    }

    /** Returns whether the network is needed even without tasks, for the routing mesh or for standalone containers. */
    private static boolean isNeededWithoutTasks(NetworkMap map, OverlayNetwork overlay) {
        return isActiveIngress(map, overlay)
                || overlay.containerRange().isPresent() && map.networks().containsKey(overlay.networkId());
    }

    /** Every host needs the ingress network while any service publishes a port, or is attached for its HTTP routes. */
    private static boolean isActiveIngress(NetworkMap map, OverlayNetwork overlay) {
        return overlay.ingress()
                && map.networks().containsKey(overlay.networkId())
                && map.services().values().stream()
                        .anyMatch(service ->
                                !service.ports().isEmpty() || service.networks().containsKey(overlay.networkId()));
    }

    private void applyToKernel(NetworkMap map) throws InterruptedException {
        boolean ingressActive = overlays.values().stream().anyMatch(overlay -> isActiveIngress(map, overlay));
        Set<IngressPort> reserved = ports.reserve(ingressActive ? publishedPorts(map) : Set.of());
        if (!mapIsCurrent && firewall.hasTableFromPreviousRun()) {
            return;
        }
        DataPlaneConfig config =
                DataPlaneConfig.of(map, overlays.values(), reserved, host.nameServers(), nameServerPort, containers);
        addressWarnings = config.addressWarnings();
        Collection<ServiceRules> serviceRules = serviceRulesCache.update(map, config);
        links.write(config, serviceRules);
        if (overlays.isEmpty()) {
            firewall.remove();
        } else {
            firewall.write(config, serviceRules);
        }
        wireGuard.write(config);
        conntrack.update(config, serviceRules);
        ipv6.write(map, overlays.values(), containers);
        if (overlays.isEmpty()) {
            routing.remove();
        } else {
            routing.write(overlays.values());
        }
        appliedMap = Optional.of(map);
        conntrack.deleteUdpFlowsToDownHosts(map);
    }

    private static Set<IngressPort> publishedPorts(NetworkMap map) {
        return map.services().values().stream()
                .flatMap(service -> service.ports().stream())
                .map(IngressPort::of)
                .collect(Collectors.toSet());
    }
}
