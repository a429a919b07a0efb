package org.skep.overlay;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.Task;
import org.skep.api.runtime.PublishedPort;
import org.skep.overlay.RuleTable.Chain;

/**
 * What one service and its tasks add to the rules and links of this host: virtual addresses and published ports lead to
 * tasks that serve, strictly in turn.
 */
final class ServicePart {

    private final Setting setting;
    private final List<Task> tasks;
    private final Map<String, Map<String, String>> elements = new HashMap<>();
    private final Map<String, Chain> chains = new HashMap<>();
    private final Map<String, LinkEntries> links = new HashMap<>();
    private final Set<String> outsideHosts = new TreeSet<>();
    private final Set<Ipv4> publishedSubnets = new HashSet<>();

    ServicePart(Optional<Service> service, List<Task> tasks, Setting setting) {
        this.setting = setting;
        this.tasks = tasks;
        for (Overlay overlay : setting.overlays()) {
            Collection<String> backends = tasksOn(overlay);
            service.flatMap(known -> address(known.networks(), overlay))
                    .ifPresent(address -> virtualAddress(address, overlay, backends));
        }
        service.ifPresent(known -> known.ports().stream()
                .filter(port -> setting.held().contains(Port.of(port)))
                .forEach(this::publishedPort));
    }

    /** Of the table's sets and maps, by the collection's name. */
    Map<String, Map<String, String>> elements() {
        return elements;
    }

    Map<String, Chain> chains() {
        return chains;
    }

    /** By network. */
    LinkEntries links(Overlay overlay) {
        return links.getOrDefault(overlay.networkId(), LinkEntries.NONE);
    }

    /** Of its tasks, where they answer on the network. */
    Collection<String> addresses(Overlay overlay) {
        return tasks.stream()
                .flatMap(task -> address(task, overlay).stream())
                .map(Ipv4::address)
                .toList();
    }

    /** Addresses and ports of hosts where its tasks take datagrams; without those of lost hosts, if others serve. */
    Collection<String> datagramPorts() {
        boolean served = tasks.stream().anyMatch(Task::serving);
        return tasks.stream()
                .filter(task -> setting.data().containsKey(task.nodeId()))
                .filter(task -> task.serving()
                        || !served
                        || !setting.hosts().get(task.nodeId()).down())
                .flatMap(task -> task.hostPorts().stream()
                        .filter(port -> port.protocol() == PublishedPort.Protocol.UDP)
                        .map(port -> setting.data().get(task.nodeId()) + " " + port.published()))
                .toList();
    }

    /** The subnets of all networks of the tasks behind its published ports. */
    Set<Ipv4> publishedSubnets() {
        return publishedSubnets;
    }

    /** Hosts with tasks that are reached through a port of theirs. */
    Set<String> outsideHosts() {
        return outsideHosts;
    }

    /** @return the addresses of those that serve, in an order that only they decide */
    private Collection<String> tasksOn(Overlay overlay) {
        Collection<String> serving = new TreeSet<>();
        LinkEntries entries = new LinkEntries(new HashMap<>(), new HashSet<>());
        for (Task task : tasks) {
            address(task, overlay).ifPresent(address -> {
                String text = address.address();
                String host = setting.data().get(task.nodeId());
                if (setting.isHere(task.nodeId())) {
                    // A task that meets itself behind its service must see another address than its own.
                    add("self", text + " . " + text, "");
                } else if (host != null && !task.serviceId().isEmpty()) {
                    // Other containers are known by their host's range, also when they are gone.
                    entries.remote().put(address, host);
                }
                if (task.serving()) {
                    serving.add(text);
                }
            });
        }
        links.put(overlay.networkId(), entries);
        return serving;
    }

    private void virtualAddress(Ipv4 address, Overlay overlay, Collection<String> backends) {
        String text = address.address();
        String chain = "vip_" + text.replace('.', '_');
        links.get(overlay.networkId()).virtual().add(address);
        add("reach", "\"" + overlay.bridge() + "\" . " + text, "");
        add("virtual", text, "");
        add("vips", text, "goto " + chain);
        chains.put(
                chain, backends.isEmpty() ? Chain.refusing(overlay.address().address()) : Chain.inTurn("", backends));
    }

    private void publishedPort(PublishedPort published) {
        Port port = Port.of(published);
        String chain = port.protocolName() + "_" + port.number();
        Collection<String> outside = new TreeSet<>();
        Collection<String> inside = new TreeSet<>();
        for (Task task : tasks) {
            if (task.serving()) {
                outside(task, published).ifPresent(outside::add);
                setting.ingress()
                        .flatMap(overlay -> address(task, overlay))
                        .ifPresent(address -> inside.add(address.address() + " . " + published.target()));
                task.networks().values().stream()
                        .flatMap(network -> network.address().flatMap(Ipv4::parse).stream())
                        .forEach(address -> publishedSubnets.add(address.network()));
            }
        }
        String key = port.protocolName() + " . " + port.number();
        if (!outside.isEmpty()) {
            // Who asks 127.0.0.1 cannot be led out of this host.
            add("loopback", key, "goto " + chain + "_here");
            chains.put(chain + "_here", leading(port, inside));
        }
        inside.addAll(outside);
        add("ports", key, "goto " + chain);
        chains.put(chain, leading(port, inside));
    }

    private static Chain leading(Port port, Collection<String> places) {
        // The kernel decides once for a sender's datagrams: what is left to this host stays here, whatever tasks come.
        // Only this host's own name servers, which tasks may need to start, can have a published port elsewhere.
        boolean dropped = places.isEmpty()
                && port.protocol() == PublishedPort.Protocol.UDP
                && port.number() != PublishedPorts.NAMES;
        return dropped
                ? new Chain("", List.of("drop"))
                : Chain.inTurn("meta l4proto " + port.protocolName() + " ", places);
    }

    /** Where others cannot reach a task, a port of its host leads to it. */
    private Optional<String> outside(Task task, PublishedPort wanted) {
        String host = setting.data().get(task.nodeId());
        return task.hostPorts().stream()
                .filter(port ->
                        host != null && port.protocol() == wanted.protocol() && port.target() == wanted.target())
                .findFirst()
                .map(port -> {
                    add("outside", host + " . " + Port.of(port).protocolName() + " . " + port.published(), "");
                    outsideHosts.add(host);
                    return host + " . " + port.published();
                });
    }

    private void add(String collection, String key, String value) {
        elements.computeIfAbsent(collection, name -> new HashMap<>()).put(key, value);
    }

    /** Managers give each task an address. One that has ports of its host instead does not answer there. */
    private static Optional<Ipv4> address(Task task, Overlay overlay) {
        return task.hostPorts().isEmpty() ? address(task.networks(), overlay) : Optional.empty();
    }

    private static Optional<Ipv4> address(Map<String, Attachment> networks, Overlay overlay) {
        Attachment attachment = networks.get(overlay.networkId());
        return attachment == null
                ? Optional.empty()
                : attachment.address().flatMap(Ipv4::parse).map(Ipv4::alone);
    }
}
