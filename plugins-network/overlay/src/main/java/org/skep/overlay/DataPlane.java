package org.skep.overlay;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.overlay.BridgeNetworks.Bridge;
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
import org.skep.overlay.link.NeighborTableLimits;
import org.skep.overlay.link.OverlayLinks;
import org.skep.overlay.routing.PolicyRouting;
import org.skep.overlay.wireguard.WireGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles this host's engine networks, interfaces, routes and firewall rules with the network map. Every step is
 * idempotent, so a failed call can simply be repeated. Not thread-safe.
 */
public final class DataPlane {

    private static final Logger LOG = LoggerFactory.getLogger(DataPlane.class);

    private final HostSystem host;
    private final BridgeNetworks bridges;
    private final OverlayLinks links;
    private final WireGuard wireGuard;
    private final Firewall firewall;
    private final PolicyRouting routing;
    private final Ipv6DataPlane ipv6;
    private final ConntrackCleaner conntrack;
    private final PortReservations ports;
    private final ServiceRulesCache serviceRulesCache = new ServiceRulesCache();

    /** The networks that are set up on this host, by ID. */
    private final Map<String, OverlayNetwork> overlays = new HashMap<>();

    /** The IDs of the networks that must be set up again. Their rules stay up to date until then. */
    private final Set<String> unverified = new HashSet<>();

    /** The IDs of the networks that tasks have requested since the daemon started. */
    private final Set<String> neededByTasks = new HashSet<>();

    /**
     * The last error from adopting a network that existed before a restart. The error is stored and thrown later, so
     * that the failure does not block the other networks.
     */
    private Optional<SkepException> adoptionFailure = Optional.empty();

    /** Whether the last map required a network without tasks, even if that network could not be set up. */
    private boolean networkRequired;

    /** Whether {@link #overlays} reflects the engine's networks. */
    private boolean loaded;

    /** Whether the map comes from the managers and not from this host's cache. */
    private boolean mapIsCurrent = true;

    private volatile Optional<NetworkMap> appliedMap = Optional.empty();

    private Optional<Cidr> dataAddress = Optional.empty();
    private ContainerAddresses containers = ContainerAddresses.NONE;
    private int nameServerPort = DnsServerBinding.PORT;
    private Optional<String> neighborLimitWarning = Optional.empty();
    private List<String> addressWarnings = List.of();

    public DataPlane(HostSystem host, BridgeNetworks bridges, PortReservations ports, WireGuard wireGuard) {
        this.host = host;
        this.bridges = bridges;
        this.links = new OverlayLinks(host);
        this.firewall = new Firewall(host);
        this.routing = new PolicyRouting(host);
        this.conntrack = new ConntrackCleaner(host);
        this.ipv6 = new Ipv6DataPlane(host, conntrack);
        this.ports = ports;
        this.wireGuard = wireGuard;
    }

    /**
     * Sets whether the map is current. A cached map may be older than the kernel's state, so it must not overwrite that
     * state.
     */
    public void setMapCurrent(boolean current) {
        if (current && !mapIsCurrent) {
            // Reload the engine's networks, because the current map may have networks that the cached map lacked.
            loaded = false;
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
        loadExisting(map);
        setUp(network, overlay);
        applyToKernel(map);
        return overlay;
    }

    /** Records that no task on this host needs the network any more, and removes the network if it is unused. */
    public void release(NetworkMap map, String networkId) throws InterruptedException {
        neededByTasks.remove(networkId);
        loadExisting(map);
        OverlayNetwork overlay = overlays.get(networkId);
        if (overlay != null && !isNeededWithoutTasks(map, overlay)) {
            tearDown(overlay);
        }
        applyToKernel(map);
    }

    /** Records that a task has started on the network, or was found running on it. */
    void onTaskConnected(NetworkMap map, String networkId) throws InterruptedException {
        neededByTasks.add(networkId);
        loadExisting(map);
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
                        neighborLimitWarning.stream())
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
        loadExisting(map);
        Optional<SkepException> failure = Optional.empty();
        networkRequired = false;
        for (SwarmNetwork network : map.networks().values()) {
            Optional<OverlayNetwork> required =
                    OverlayNetwork.of(network).filter(overlay -> isNeededWithoutTasks(map, overlay));
            if (required.isPresent()) {
                networkRequired = true;
                try {
                    setUp(network.description(), required.get());
                } catch (SkepException e) {
                    failure = isUnsupported(required.get()) ? failure : Optional.of(e);
                }
            }
        }
        List<OverlayNetwork> idle = overlays.values().stream()
                .filter(overlay -> overlay.ingress() || overlay.containerRange().isPresent())
                .filter(overlay -> !neededByTasks.contains(overlay.networkId()) && !isNeededWithoutTasks(map, overlay))
                .toList();
        for (OverlayNetwork overlay : idle) {
            tearDown(overlay);
        }
        applyToKernel(map);
        // Throw last, so that one failed network does not block updates to the others.
        failure = failure.or(() -> adoptionFailure);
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
        loaded = false;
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
        boolean allRemoved = true;
        for (Bridge bridge : bridges.list().values()) {
            allRemoved &= remove(bridge);
        }
        overlays.clear();
        loaded = false;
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

    /** Adopts the networks that exist from before a restart of the daemon or the host. */
    private void loadExisting(NetworkMap map) throws InterruptedException {
        Optional<Cidr> address =
                Optional.ofNullable(map.hosts().get(map.nodeId())).flatMap(host -> Cidr.parseIpv4(host.dataAddress()));
        boolean unchanged = loaded && address.equals(dataAddress);
        if (unchanged && adoptionFailure.isEmpty()) {
            return;
        }
        if (!unchanged) {
            unverified.addAll(overlays.keySet());
        }
        dataAddress = address;
        loaded = false;
        adoptionFailure = Optional.empty();
        for (Map.Entry<String, Bridge> entry : bridges.list().entrySet()) {
            SwarmNetwork network = map.networks().get(entry.getKey());
            Optional<OverlayNetwork> overlay = Optional.ofNullable(network).flatMap(OverlayNetwork::of);
            if (overlay.isPresent()) {
                adopt(network.description(), overlay.get());
            } else if (mapIsCurrent) {
                overlays.remove(entry.getKey());
                if (!remove(entry.getValue())) {
                    LOG.info(
                            "Cannot remove a network that was deleted from the swarm: a container is still connected to it");
                }
            }
        }
        overlays.keySet().removeAll(unverified);
        unverified.clear();
        loaded = true;
    }

    private void adopt(NetworkDescription network, OverlayNetwork overlay) throws InterruptedException {
        try {
            setUp(network, overlay);
        } catch (SkepException e) {
            if (e.code().equals(RuntimeDriver.UNAVAILABLE)) {
                throw e; // While the engine is unreachable, every network would appear to be gone.
            }
            adoptionFailure = isUnsupported(overlay) ? adoptionFailure : Optional.of(e);
        }
    }

    /**
     * Returns whether the host lacks a feature that the network needs. Retrying does not help, and a warning reports
     * it.
     */
    private boolean isUnsupported(OverlayNetwork overlay) {
        return overlay.encrypted() && !wireGuard.isAvailable() || !ipv6.supports(overlay);
    }

    private void setUpEncryption(OverlayNetwork overlay) throws InterruptedException {
        if (overlay.encrypted()) {
            wireGuard.setUp(overlay, dataAddress);
        }
    }

    private void setUp(NetworkDescription network, OverlayNetwork overlay) throws InterruptedException {
        if (overlay.equals(overlays.get(overlay.networkId()))
                && !unverified.contains(overlay.networkId())
                && links.areUp(overlay)) {
            return;
        }
        ipv6.requireSupport(overlay);
        setUpEncryption(overlay);
        createBridge(network, overlay);
        if (!links.hasBridge(overlay)) {
            throw SkepException.external(
                    "ENGINE_ELSEWHERE",
                    "network " + network.name() + ": the Docker Engine created the bridge " + overlay.bridge()
                            + ", but not on this host",
                    "overlay networks require an engine that runs as root on the same host as skepd",
                    null);
        }
        try {
            // While the engine was busy, updateRules may have deleted the interface, which no recorded network used.
            setUpEncryption(overlay);
            links.setUp(overlay, dataAddress);
            ipv6.setUp(overlay);
            routing.setUp(overlay);
            neighborLimitWarning = NeighborTableLimits.raise(host);
        } catch (SkepException e) {
            discard(overlay);
            throw e;
        }
        recordOverlay(overlay);
    }

    /**
     * Creates the engine network and its bridge. If another program has deleted the bridge interface, the engine
     * network is removed and created again, because that is the only way to make the engine recreate the interface.
     */
    private void createBridge(NetworkDescription network, OverlayNetwork overlay) throws InterruptedException {
        int mtu = links.mtu(overlay, dataAddress);
        bridges.create(network, overlay, mtu);
        if (!links.hasBridge(overlay)) {
            Bridge stale = bridges.list().get(overlay.networkId());
            if (stale != null && remove(stale)) {
                bridges.create(network, overlay, mtu);
            }
        }
    }

    /**
     * Adds the network to {@link #overlays}. If an older network had the same name, the engine has already removed it,
     * so this also deletes the older network's VXLAN interface.
     */
    private void recordOverlay(OverlayNetwork overlay) throws InterruptedException {
        for (OverlayNetwork former : overlays()) {
            if (former.name().equals(overlay.name()) && !former.networkId().equals(overlay.networkId())) {
                links.tearDown(former.vni());
                overlays.remove(former.networkId());
            }
        }
        overlays.put(overlay.networkId(), overlay);
        unverified.remove(overlay.networkId());
    }

    /** Removes a network whose setup failed, unless a container is connected to it. */
    private void discard(OverlayNetwork overlay) throws InterruptedException {
        try {
            tearDown(overlay);
        } catch (SkepException e) {
            LOG.debug("Network {} remains partly set up until the next attempt", overlay.name(), e);
        }
    }

    private void tearDown(OverlayNetwork overlay) throws InterruptedException {
        Bridge bridge = bridges.list().get(overlay.networkId());
        if (bridge == null || remove(bridge)) {
            overlays.remove(overlay.networkId());
        } else {
            LOG.info("Keeping network {} on this node: a container is still connected to it", overlay.name());
        }
    }

    private boolean remove(Bridge bridge) throws InterruptedException {
        return bridges.remove(bridge) && links.tearDown(bridge.vni());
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
