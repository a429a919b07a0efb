package org.skep.overlay.firewall;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.Task;
import org.skep.api.runtime.PublishedPort;
import org.skep.overlay.config.DataPlaneConfig;
import org.skep.overlay.config.IngressPort;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.config.PortReservations;
import org.skep.overlay.firewall.NftablesTable.Chain;

/**
 * The firewall rules and forwarding entries of one service. The service's virtual IPs and published ports are
 * load-balanced across the serving tasks in round-robin order.
 */
public final class ServiceRules {

    private final DataPlaneConfig config;
    private final List<Task> tasks;
    private final Map<String, Map<String, String>> elements = new HashMap<>();
    private final Map<String, Chain> chains = new HashMap<>();
    private final Map<String, ForwardingEntries> forwardingEntries = new HashMap<>();
    private final Set<String> hostPortAddresses = new TreeSet<>();
    private final Set<Cidr> publishedSubnets = new HashSet<>();

    ServiceRules(Optional<Service> service, List<Task> tasks, DataPlaneConfig config) {
        this.config = config;
        this.tasks = tasks;
        for (OverlayNetwork overlay : config.overlays()) {
            Collection<String> backends = addTasks(overlay);
            service.flatMap(spec -> address(spec.networks(), overlay))
                    .ifPresent(address -> addVirtualIp(address, overlay, backends));
        }
        service.ifPresent(spec -> spec.ports().stream()
                .filter(port -> config.reservedPorts().contains(IngressPort.of(port)))
                .forEach(this::addPublishedPort));
        config.ingress()
                .ifPresent(ingress ->
                        addExposedPorts(ingress, service.map(Service::ports).orElse(List.of())));
    }

    private void addExposedPorts(OverlayNetwork ingress, List<PublishedPort> published) {
        for (Task task : tasks) {
            address(task, ingress).map(Cidr::hostAddress).ifPresent(ip -> {
                published.forEach(port ->
                        add("exposed", ip + " . " + IngressPort.of(port).protocolName() + " . " + port.target(), ""));
                task.routePorts().forEach(port -> add("exposed", ip + " . tcp . " + port, ""));
            });
        }
    }

    /**
     * Returns the elements for the table's sets and maps, by set or map name. {@link Ipv4Rules} describes the names.
     */
    Map<String, Map<String, String>> elements() {
        return elements;
    }

    Map<String, Chain> chains() {
        return chains;
    }

    /** Returns the forwarding entries for one network. */
    public ForwardingEntries forwardingEntries(OverlayNetwork overlay) {
        return forwardingEntries.getOrDefault(overlay.networkId(), ForwardingEntries.NONE);
    }

    /** Returns the addresses of the service's tasks on the network. */
    Collection<String> addresses(OverlayNetwork overlay) {
        return tasks.stream()
                .flatMap(task -> address(task, overlay).stream())
                .map(Cidr::hostAddress)
                .toList();
    }

    /**
     * Returns "ADDRESS PORT" for each UDP host port of the tasks. Omits tasks on down hosts if another task is serving.
     */
    Collection<String> udpHostPorts() {
        boolean hasBackends = tasks.stream().anyMatch(Task::serving);
        return tasks.stream()
                .filter(task -> config.dataAddresses().containsKey(task.nodeId()))
                .filter(task -> task.serving()
                        || !hasBackends
                        || !config.hosts().get(task.nodeId()).down())
                .flatMap(task -> task.hostPorts().stream()
                        .filter(port -> port.protocol() == PublishedPort.Protocol.UDP)
                        .map(port -> config.dataAddresses().get(task.nodeId()) + " " + port.published()))
                .toList();
    }

    /** Returns the subnets of all networks of the tasks behind the service's published ports. */
    Set<Cidr> publishedSubnets() {
        return publishedSubnets;
    }

    /** Returns the addresses of the hosts whose tasks are reached through host ports. */
    Set<String> hostPortAddresses() {
        return hostPortAddresses;
    }

    /** Adds the entries for the tasks on a network, and returns the sorted addresses of the serving tasks. */
    private Collection<String> addTasks(OverlayNetwork overlay) {
        Collection<String> serving = new TreeSet<>();
        ForwardingEntries entries = new ForwardingEntries(new HashMap<>(), new HashSet<>());
        for (Task task : tasks) {
            address(task, overlay).ifPresent(address -> {
                String ip = address.hostAddress();
                String dataAddress = config.dataAddresses().get(task.nodeId());
                if (config.isLocal(task.nodeId())) {
                    // A task that reaches itself through the virtual IP needs source NAT.
                    add("self", ip + " . " + ip, "");
                } else if (dataAddress != null && !task.serviceId().isEmpty()) {
                    // Only tasks get an entry. A standalone container, which has no service ID, is covered by the
                    // entries for the host's whole container range, and those entries must stay when the container is
                    // removed.
                    entries.remote().put(address, dataAddress);
                }
                if (task.serving()) {
                    serving.add(ip);
                }
            });
        }
        forwardingEntries.put(overlay.networkId(), entries);
        return serving;
    }

    private void addVirtualIp(Cidr address, OverlayNetwork overlay, Collection<String> backends) {
        String ip = address.hostAddress();
        String chain = "vip_" + ip.replace('.', '_');
        forwardingEntries.get(overlay.networkId()).vips().add(address);
        add("reach", "\"" + overlay.bridge() + "\" . " + ip, "");
        add("virtual", ip, "");
        add("vips", ip, "goto " + chain);
        chains.put(
                chain,
                backends.isEmpty() ? Chain.rejecting(overlay.address().hostAddress()) : Chain.roundRobin("", backends));
    }

    private void addPublishedPort(PublishedPort published) {
        IngressPort port = IngressPort.of(published);
        String chain = port.protocolName() + "_" + port.number();
        Collection<String> hostPortBackends = new TreeSet<>();
        Collection<String> backends = new TreeSet<>();
        for (Task task : tasks) {
            if (task.serving()) {
                addHostPortBackend(task, published).ifPresent(hostPortBackends::add);
                config.ingress()
                        .flatMap(overlay -> address(task, overlay))
                        .ifPresent(address -> backends.add(address.hostAddress() + " . " + published.target()));
                task.networks().values().stream()
                        .flatMap(network -> network.address().flatMap(Cidr::parseIpv4).stream())
                        .forEach(address -> publishedSubnets.add(address.network()));
            }
        }
        String key = port.protocolName() + " . " + port.number();
        if (!hostPortBackends.isEmpty()) {
            // Use a separate chain without host port backends for connections to 127.0.0.1, which cannot be routed to
            // another host's port.
            add("loopback", key, "goto " + chain + "_here");
            chains.put(chain + "_here", portChain(port, backends));
        }
        backends.addAll(hostPortBackends);
        add("ports", key, "goto " + chain);
        chains.put(chain, portChain(port, backends));
    }

    private static Chain portChain(IngressPort port, Collection<String> backends) {
        // Drop UDP while there is no backend. NAT applies only to a flow's first packet, so an accepted flow would
        // never reach later tasks. Port 53 is exempt, because tasks may need the host's own DNS server to start.
        boolean dropped = backends.isEmpty()
                && port.protocol() == PublishedPort.Protocol.UDP
                && port.number() != PortReservations.DNS_PORT;
        return dropped
                ? new Chain("", List.of("drop"))
                : Chain.roundRobin("meta l4proto " + port.protocolName() + " ", backends);
    }

    /**
     * Registers the host port through which a task without a usable overlay address is reached.
     *
     * @return the backend as {@code ADDRESS . PORT}, or empty if the task has no matching host port
     */
    private Optional<String> addHostPortBackend(Task task, PublishedPort published) {
        String dataAddress = config.dataAddresses().get(task.nodeId());
        return task.hostPorts().stream()
                .filter(port -> dataAddress != null
                        && port.protocol() == published.protocol()
                        && port.target() == published.target())
                .findFirst()
                .map(port -> {
                    add(
                            "outside",
                            dataAddress + " . " + IngressPort.of(port).protocolName() + " . " + port.published(),
                            "");
                    hostPortAddresses.add(dataAddress);
                    return dataAddress + " . " + port.published();
                });
    }

    private void add(String collection, String key, String value) {
        elements.computeIfAbsent(collection, name -> new HashMap<>()).put(key, value);
    }

    /**
     * Returns the task's address on the network. Returns empty for a task with host ports, which is assigned an address
     * but does not listen on it.
     */
    private static Optional<Cidr> address(Task task, OverlayNetwork overlay) {
        return task.hostPorts().isEmpty() ? address(task.networks(), overlay) : Optional.empty();
    }

    private static Optional<Cidr> address(Map<String, Attachment> networks, OverlayNetwork overlay) {
        Attachment attachment = networks.get(overlay.networkId());
        return attachment == null
                ? Optional.empty()
                : attachment.address().flatMap(Cidr::parseIpv4).map(Cidr::asHost);
    }
}
