package org.skep.overlay;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.overlay.BridgeNetworks.Bridge;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.ipv6.Ipv6DataPlane;
import org.skep.overlay.link.NeighborTableLimits;
import org.skep.overlay.link.OverlayLinks;
import org.skep.overlay.routing.PolicyRouting;
import org.skep.overlay.wireguard.WireGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up, adopts and removes the engine networks and interfaces of this host's overlay networks. Not thread-safe. */
final class HostOverlays {

    private static final Logger LOG = LoggerFactory.getLogger(HostOverlays.class);

    private final HostSystem host;
    private final BridgeNetworks bridges;
    private final OverlayLinks links;
    private final WireGuard wireGuard;
    private final PolicyRouting routing;
    private final Ipv6DataPlane ipv6;

    /** The networks that are set up on this host, by ID. */
    private final Map<String, OverlayNetwork> overlays = new HashMap<>();

    /** The IDs of the networks that must be set up again. Their rules stay up to date until then. */
    private final Set<String> unverified = new HashSet<>();

    /**
     * The last error from adopting a network that existed before a restart. The error is stored and thrown later, so
     * that the failure does not block the other networks.
     */
    private Optional<SkepException> adoptionFailure = Optional.empty();

    /** Whether {@link #overlays} reflects the engine's networks. */
    private boolean loaded;

    private Optional<Cidr> dataAddress = Optional.empty();
    private Optional<String> neighborLimitWarning = Optional.empty();

    HostOverlays(
            HostSystem host,
            BridgeNetworks bridges,
            OverlayLinks links,
            WireGuard wireGuard,
            PolicyRouting routing,
            Ipv6DataPlane ipv6) {
        this.host = host;
        this.bridges = bridges;
        this.links = links;
        this.wireGuard = wireGuard;
        this.routing = routing;
        this.ipv6 = ipv6;
    }

    /** Returns a live view of the networks that are set up, by ID. */
    Map<String, OverlayNetwork> byId() {
        return Collections.unmodifiableMap(overlays);
    }

    Optional<SkepException> adoptionFailure() {
        return adoptionFailure;
    }

    Optional<String> neighborLimitWarning() {
        return neighborLimitWarning;
    }

    /** Makes the next call of {@link #loadExisting} read the engine's networks again. */
    void invalidate() {
        loaded = false;
    }

    /** @return false if containers still use a network */
    boolean removeAll() throws InterruptedException {
        boolean allRemoved = true;
        for (Bridge bridge : bridges.list().values()) {
            allRemoved &= remove(bridge);
        }
        overlays.clear();
        loaded = false;
        return allRemoved;
    }

    /** Adopts the networks that exist from before a restart of the daemon or the host. */
    void loadExisting(NetworkMap map, boolean mapIsCurrent) throws InterruptedException {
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
    boolean isUnsupported(OverlayNetwork overlay) {
        return overlay.encrypted() && !wireGuard.isAvailable() || !ipv6.supports(overlay);
    }

    private void setUpEncryption(OverlayNetwork overlay) throws InterruptedException {
        if (overlay.encrypted()) {
            wireGuard.setUp(overlay, dataAddress);
        }
    }

    void setUp(NetworkDescription network, OverlayNetwork overlay) throws InterruptedException {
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
        for (OverlayNetwork former : List.copyOf(overlays.values())) {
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

    void tearDown(OverlayNetwork overlay) throws InterruptedException {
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
}
