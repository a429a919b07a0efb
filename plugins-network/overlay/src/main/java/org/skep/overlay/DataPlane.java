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
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.overlay.Bridges.Bridge;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This host's part in the networks of the swarm: brings the engine, links and rules in line with a map. Each step finds
 * done what is done, so a failure needs no more than another call. For one thread.
 */
final class DataPlane {

    private static final Logger LOG = LoggerFactory.getLogger(DataPlane.class);

    private final Host host;
    private final Bridges bridges;
    private final Links links;
    private final WireGuard wireGuard;
    private final Firewall firewall;
    private final PolicyRouting routing;
    private final Ipv6Plane ipv6;
    private final Connections connections;
    private final PublishedPorts ports;
    private final ServiceParts services = new ServiceParts();

    /** Networks that are there on this host, by ID. */
    private final Map<String, Overlay> overlays = new HashMap<>();

    /** Those that tasks need, as far as this life of the daemon was told. */
    private final Set<String> needed = new HashSet<>();

    /** Of a network that was here and does not come up any more; others are not to suffer from it. */
    private Optional<SkepException> failure = Optional.empty();

    /** Whether {@link #overlays} holds what the engine has. */
    private boolean found;

    /** Whether maps are the managers' latest word. */
    private boolean latest = true;

    private Optional<Ipv4> data = Optional.empty();
    private ContainerFacts containers = ContainerFacts.NONE;
    private int nameServerPort = NamesOnBridges.PORT;
    private Optional<String> limitWarning = Optional.empty();

    DataPlane(Host host, Bridges bridges, PublishedPorts ports, WireGuard wireGuard) {
        this.host = host;
        this.bridges = bridges;
        this.links = new Links(host);
        this.firewall = new Firewall(host);
        this.routing = new PolicyRouting(host);
        this.connections = new Connections(host);
        this.ipv6 = new Ipv6Plane(host, connections);
        this.ports = ports;
        this.wireGuard = wireGuard;
    }

    /** Maps are the managers' latest word, or only what this host has kept: then what is in force may be newer, and stays. */
    void rely(boolean onMaps) {
        if (onMaps && !latest) {
            found = false; // The managers may name networks that this host had not kept.
        }
        latest = onMaps;
    }

    /** Makes a network available to tasks of this host. */
    Overlay ensure(NetworkMap map, NetworkDescription network) throws InterruptedException {
        Overlay overlay = Optional.ofNullable(map.networks().get(network.id()))
                .flatMap(Overlay::of)
                .orElseThrow(() -> SkepException.state(
                        "NETWORK_UNKNOWN", "this node has no address on network " + network.name() + " yet", ""));
        needed.add(network.id());
        find(map);
        up(network, overlay);
        write(map);
        return overlay;
    }

    /** No task of this host needs the network any more. */
    void release(NetworkMap map, String networkId) throws InterruptedException {
        needed.remove(networkId);
        find(map);
        Overlay overlay = overlays.get(networkId);
        if (overlay != null && !isForOthers(map, overlay)) {
            takeDown(overlay);
        }
        write(map);
    }

    /** Something new runs on a network, or was found running. */
    void connected(NetworkMap map, String networkId) throws InterruptedException {
        needed.add(networkId);
        find(map);
        Overlay overlay = overlays.get(networkId);
        if (overlay != null) {
            links.turnBack(overlay);
        }
    }

    /** Containers that are no tasks have come or gone. */
    void serve(NetworkMap map, ContainerFacts present) throws InterruptedException {
        if (!containers.equals(present)) {
            containers = present;
            follow(map);
        }
    }

    /** What this host lacks for networks that it should have, a line each. */
    List<String> warnings() {
        return Stream.of(
                        wireGuard.warnings().stream(),
                        ipv6.warnings().stream(),
                        firewall.warnings().stream(),
                        limitWarning.stream())
                .flatMap(lines -> lines)
                .toList();
    }

    /** @return whether the port differs from the one in the rules, which then need a {@link #follow} */
    boolean nameServerListensOn(int port) {
        boolean changed = port != nameServerPort;
        nameServerPort = port;
        return changed;
    }

    /** Describes all links, routes and rules that differ from what this class has written. */
    List<String> faults() throws InterruptedException {
        List<String> faults = new ArrayList<>();
        overlays.values().stream()
                .filter(overlay -> !links.areUp(overlay))
                .forEach(overlay ->
                        faults.add("link " + overlay.bridge() + " or " + overlay.tunnel() + " is missing or down"));
        if (faults.isEmpty()) {
            faults.addAll(firewall.faults());
            faults.addAll(ipv6.faults());
            faults.addAll(routing.faults());
        }
        return faults;
    }

    Collection<Overlay> overlays() {
        return List.copyOf(overlays.values());
    }

    /** Does what follows from the map. */
    void follow(NetworkMap map) throws InterruptedException {
        find(map);
        Optional<SkepException> refusal = Optional.empty();
        for (SwarmNetwork network : map.networks().values()) {
            Optional<Overlay> wanted = Overlay.of(network).filter(overlay -> isForOthers(map, overlay));
            if (wanted.isPresent()) {
                try {
                    up(network.description(), wanted.get());
                } catch (SkepException e) {
                    refusal = isLasting(wanted.get()) ? refusal : Optional.of(e);
                }
            }
        }
        List<Overlay> idle = overlays.values().stream()
                .filter(overlay -> overlay.ingress() || overlay.containers().isPresent())
                .filter(overlay -> !needed.contains(overlay.networkId()) && !isForOthers(map, overlay))
                .toList();
        for (Overlay overlay : idle) {
            takeDown(overlay);
        }
        write(map);
        // One network that cannot be here is no reason to leave the others as they were.
        refusal = refusal.or(() -> failure);
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /** Looks whether links and rules are still there, and puts back what is not. Little work, for it is done all the time. */
    void watch(NetworkMap map) throws InterruptedException {
        if (!latest && firewall.isInherited()) {
            return;
        }
        if (!isIntact()) {
            invalidate();
            check(map);
        } else if (!ports.taken().isEmpty()) {
            follow(map);
        }
    }

    /**
     * As {@link #watch}, for a task that has just started. The failure of another network does not fail the task.
     *
     * @param names the engine's names of the task's networks
     * @return whether the result also holds for tasks on other networks
     */
    boolean verify(NetworkMap map, Collection<String> names) throws InterruptedException {
        try {
            watch(map);
            return true;
        } catch (SkepException e) {
            boolean routed = map.networks().values().stream()
                    .flatMap(network -> Overlay.of(network).stream())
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
                        && firewall.isWhole()
                        && ipv6.isWhole()
                        && routing.faults().isEmpty();
    }

    private void invalidate() {
        LOG.info("Another program has changed links, routes or rules of overlay networks; writing them again");
        links.doubt();
        firewall.doubt();
        ipv6.doubt();
        routing.invalidate();
        found = false;
    }

    /** Goes through all, for what may have changed unnoticed. */
    void check(NetworkMap map) throws InterruptedException {
        if (latest && !faults().isEmpty()) {
            invalidate();
        }
        ipv6.readAgain();
        follow(map);
        for (Overlay overlay : overlays.values()) {
            links.turnBack(overlay);
        }
    }

    /** Leaves nothing on this host. @throws SkepException if containers still use a network */
    void clear() throws InterruptedException {
        needed.clear();
        ports.close();
        boolean clean = true;
        for (Bridge bridge : bridges.all().values()) {
            clean &= remove(bridge);
        }
        overlays.clear();
        found = false;
        wireGuard.down();
        firewall.remove();
        ipv6.remove();
        routing.remove();
        if (!clean) {
            throw SkepException.resource(
                    "NETWORKS_LEFT_BEHIND", "containers still use networks of the swarm", "remove them", null);
        }
    }

    /** Whether it has to be here without tasks, too. */
    private static boolean isForOthers(NetworkMap map, Overlay overlay) {
        return isEntrance(map, overlay)
                || overlay.containers().isPresent() && map.networks().containsKey(overlay.networkId());
    }

    /** Ports are published on each host, whether it has tasks or not. */
    private static boolean isEntrance(NetworkMap map, Overlay overlay) {
        return overlay.ingress()
                && map.networks().containsKey(overlay.networkId())
                && map.services().values().stream()
                        .anyMatch(service -> !service.ports().isEmpty());
    }

    /** Takes on what an earlier life of the daemon, or of the host, has left. */
    private void find(NetworkMap map) throws InterruptedException {
        Optional<Ipv4> now =
                Optional.ofNullable(map.hosts().get(map.nodeId())).flatMap(host -> Ipv4.parse(host.dataAddress()));
        boolean same = found && now.equals(data);
        if (same && failure.isEmpty()) {
            return;
        }
        if (!same) {
            overlays.clear();
        }
        data = now;
        found = false;
        failure = Optional.empty();
        for (Map.Entry<String, Bridge> entry : bridges.all().entrySet()) {
            SwarmNetwork network = map.networks().get(entry.getKey());
            Optional<Overlay> overlay = Optional.ofNullable(network).flatMap(Overlay::of);
            if (overlay.isPresent()) {
                takeOn(network.description(), overlay.get());
            } else if (latest) {
                overlays.remove(entry.getKey());
                if (!remove(entry.getValue())) {
                    LOG.info("A network that the swarm does not have any more stays: something is connected to it");
                }
            }
        }
        found = true;
    }

    private void takeOn(NetworkDescription network, Overlay overlay) throws InterruptedException {
        try {
            up(network, overlay);
        } catch (SkepException e) {
            if (e.code().equals(RuntimeDriver.UNAVAILABLE)) {
                throw e; // Without the engine's word all would seem to be gone.
            }
            failure = isLasting(overlay) ? failure : Optional.of(e);
        }
    }

    /** What the host lacks does not come by itself, and its warnings name it. */
    private boolean isLasting(Overlay overlay) {
        return overlay.encrypted() && !wireGuard.isAble() || !ipv6.isAble(overlay);
    }

    private void secure(Overlay overlay) throws InterruptedException {
        if (overlay.encrypted()) {
            wireGuard.up(overlay, data);
        }
    }

    private void up(NetworkDescription network, Overlay overlay) throws InterruptedException {
        if (overlay.equals(overlays.get(overlay.networkId())) && links.areUp(overlay)) {
            return;
        }
        ipv6.check(overlay);
        secure(overlay);
        makeBridge(network, overlay);
        if (!links.hasBridge(overlay)) {
            throw SkepException.external(
                    "ENGINE_ELSEWHERE",
                    "network " + network.name() + ": the Docker Engine made its bridge " + overlay.bridge()
                            + ", but not on this host",
                    "overlay networks need an engine that runs as root beside skepd",
                    null);
        }
        try {
            links.up(overlay, data);
            ipv6.up(overlay);
            routing.up(overlay);
            limitWarning = NeighbourLimits.raise(host);
        } catch (SkepException e) {
            discard(overlay);
            throw e;
        }
        replace(overlay);
    }

    /** The engine makes a bridge only with its network: where something else took it away, both are made anew. */
    private void makeBridge(NetworkDescription network, Overlay overlay) throws InterruptedException {
        int mtu = links.mtu(overlay, data);
        bridges.make(network, overlay, mtu);
        if (!links.hasBridge(overlay)) {
            Bridge lost = bridges.all().get(overlay.networkId());
            if (lost != null && remove(lost)) {
                bridges.make(network, overlay, mtu);
            }
        }
    }

    /** The engine has one network of a name: a former one has made way, and only its tunnel may be left. */
    private void replace(Overlay overlay) throws InterruptedException {
        for (Overlay former : overlays()) {
            if (former.name().equals(overlay.name()) && !former.networkId().equals(overlay.networkId())) {
                links.down(former.vni());
                overlays.remove(former.networkId());
            }
        }
        overlays.put(overlay.networkId(), overlay);
    }

    /** Nothing stays of a network that did not come about, unless something is connected to it. */
    private void discard(Overlay overlay) throws InterruptedException {
        try {
            takeDown(overlay);
        } catch (SkepException e) {
            LOG.debug("Network {} stays half made until the next attempt", overlay.name(), e);
        }
    }

    private void takeDown(Overlay overlay) throws InterruptedException {
        Bridge bridge = bridges.all().get(overlay.networkId());
        if (bridge == null || remove(bridge)) {
            overlays.remove(overlay.networkId());
        } else {
            LOG.info("Network {} stays on this node: something is still connected to it", overlay.name());
        }
    }

    private boolean remove(Bridge bridge) throws InterruptedException {
        return bridges.remove(bridge) && links.down(bridge.vni());
    }

    private void write(NetworkMap map) throws InterruptedException {
        boolean entrance = overlays.values().stream().anyMatch(overlay -> isEntrance(map, overlay));
        Set<Port> held = ports.hold(entrance ? published(map) : Set.of());
        if (!latest && firewall.isInherited()) {
            return;
        }
        Setting setting = Setting.of(map, overlays.values(), held, host.nameServers(), nameServerPort, containers);
        Collection<ServicePart> parts = services.of(map, setting);
        links.write(setting, parts);
        if (overlays.isEmpty()) {
            firewall.remove();
        } else {
            firewall.write(setting, parts);
        }
        wireGuard.write(setting);
        connections.follow(setting, parts);
        ipv6.write(map, overlays.values(), containers);
        if (overlays.isEmpty()) {
            routing.remove();
        } else {
            routing.write(overlays.values());
        }
        connections.leaveLostHosts(map);
    }

    private static Set<Port> published(NetworkMap map) {
        return map.services().values().stream()
                .flatMap(service -> service.ports().stream())
                .map(Port::of)
                .collect(Collectors.toSet());
    }
}
