package org.skep.dispatcher.topology;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.network.NetworkOptions;
import org.skep.protocol.Assignment;
import org.skep.protocol.Cluster;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.network.HostNetwork;
import org.skep.rules.Dependents;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.View;

/**
 * The nodes, services and tasks on each overlay network, derived from the store. It is computed once for all nodes and
 * reports only entries that changed. Confined to the dispatcher loop.
 */
public final class NetworkTopology {

    private static final int DEFAULT_DATA_PORT = 4789;

    /** A change to one entry. */
    record EntryChange(Optional<TopologyUpdate> before, Optional<TopologyUpdate> after) {}

    /** The entries by the ID of their node, service, task or standalone container. */
    private final Map<String, TopologyUpdate> entries = new HashMap<>();

    private final Map<String, Map<String, TopologyUpdate>> entriesByNetwork = new HashMap<>();
    private final Map<String, Map<String, TopologyUpdate>> networksByNode = new HashMap<>();
    private final Map<String, Set<String>> containerIdsByNode = new HashMap<>();
    private final IngressPeers ingressPeers = new IngressPeers();
    private final List<EntryChange> latestChanges = new ArrayList<>();
    private boolean networksChanged;

    /** Rebuilds the topology from the store. */
    public void resync(View view) {
        entries.clear();
        entriesByNetwork.clear();
        networksByNode.clear();
        containerIdsByNode.clear();
        ingressPeers.resync(view);
        view.nodes().all().forEach(node -> updateNode(view, node.getId()));
        view.services().all().forEach(service -> put(service.getId(), TopologyUpdates.of(service, view)));
        view.tasks().all().forEach(task -> put(task.getId(), TopologyUpdates.of(task, view)));
        latestChanges.clear();
    }

    /** @return whether any node needs an update */
    public boolean changed(View view, List<Change> changes) {
        latestChanges.clear();
        networksChanged = false;
        Set<String> tasks = new LinkedHashSet<>();
        Set<String> services = new LinkedHashSet<>();
        Set<String> nodes = new LinkedHashSet<>();
        for (Change change : changes) {
            switch (change.kind()) {
                case TASK -> {
                    if (hasNetworks(change.before()) || hasNetworks(change.after())) {
                        tasks.add(change.id());
                    }
                }
                case SERVICE -> services.add(change.id());
                case NODE -> {
                    nodes.add(change.id());
                    if (affectsTaskEntries((Node) change.before(), (Node) change.after())) {
                        view.tasks().onNode(change.id()).stream()
                                .filter(NetworkTopology::hasNetworks)
                                .forEach(task -> tasks.add(task.getId()));
                    }
                }
                case NETWORK, CLUSTER -> {
                    if (change.kind() == Kind.NETWORK || dataPortChanged(change)) {
                        view.nodes().all().forEach(node -> nodes.add(node.getId()));
                        affectedServices(view, change).forEach(service -> services.add(service.getId()));
                    }
                }
                default -> {}
            }
        }
        nodes.addAll(ingressPeers.changed(view, changes));
        nodes.forEach(id -> updateNode(view, id));
        services.forEach(id -> put(id, view.services().get(id).flatMap(service -> TopologyUpdates.of(service, view))));
        tasks.forEach(id -> put(id, view.tasks().get(id).flatMap(task -> TopologyUpdates.of(task, view))));
        return networksChanged || !latestChanges.isEmpty();
    }

    private static Collection<Service> affectedServices(View view, Change change) {
        return (change.deleted() ? change.before() : change.after()) instanceof Network network
                        && !network.getSpec().getIngress()
                ? new Dependents(view).services(Dependents.Target.of(network))
                : view.services().all();
    }

    private static boolean hasNetworks(Message object) {
        return object instanceof Task task && task.getNetworksCount() > 0;
    }

    /** Returns the entries that the last call to {@link #changed} modified. */
    List<EntryChange> latestChanges() {
        return latestChanges;
    }

    /**
     * Returns the entries for the node's networks, by network ID. The same map instance is returned until the entries
     * change, so callers can compare by identity.
     */
    Map<String, TopologyUpdate> networksOf(String nodeId) {
        return networksByNode.getOrDefault(nodeId, Map.of());
    }

    /** Returns whether the node receives the entries of the group {@link IngressPeers#IDLE_NODES}. */
    boolean receivesIdleNodes(String nodeId) {
        return ingressPeers.hasIngressTask(nodeId);
    }

    Collection<TopologyUpdate> entriesOn(String networkId) {
        return entriesByNetwork.getOrDefault(networkId, Map.of()).values();
    }

    private void updateNode(View view, String id) {
        Optional<Node> node = view.nodes().get(id);
        put(id, node.flatMap(TopologyUpdates::of).map(ingressPeers::restrict));
        Map<String, TopologyUpdate> nodeNetworks =
                node.map(present -> networks(present, view)).orElse(Map.of());
        if (!nodeNetworks.equals(networksOf(id))) {
            networksChanged = true;
            networksByNode.put(id, nodeNetworks);
        }
        if (nodeNetworks.isEmpty()) {
            networksByNode.remove(id);
        }
        updateContainers(id, node.map(TopologyUpdates::containers).orElse(Map.of()));
    }

    private void updateContainers(String nodeId, Map<String, TopologyUpdate> current) {
        Set<String> removed = new HashSet<>(containerIdsByNode.getOrDefault(nodeId, Set.of()));
        removed.removeAll(current.keySet());
        removed.forEach(id -> put(id, Optional.empty()));
        current.forEach((id, entry) -> put(id, Optional.of(entry)));
        containerIdsByNode.put(nodeId, current.keySet());
        if (current.isEmpty()) {
            containerIdsByNode.remove(nodeId);
        }
    }

    private static Network.Builder forHosts(Network network, View view) {
        Network.Builder sent = network.toBuilder().clearMeta();
        sent.getMetaBuilder().setCreatedAt(network.getMeta().getCreatedAt());
        if (network.getSpec().getIngress()
                && view.cluster()
                        .filter(cluster -> cluster.getSpec().getEncryptIngress())
                        .isPresent()) {
            sent.getSpecBuilder().getDriverConfigBuilder().putOptions(NetworkOptions.ENCRYPTED, "");
        }
        return sent;
    }

    private static Map<String, TopologyUpdate> networks(Node node, View view) {
        Map<String, TopologyUpdate> networks = new HashMap<>();
        for (NetworkAttachment attachment : node.getAttachmentsList()) {
            String id = attachment.getNetwork().getId();
            Optional<Network> network = view.networks().get(id);
            if (network.isPresent() && attachment.getAddressesCount() > 0) {
                DualStackAddress addresses = DualStackAddress.of(attachment.getAddressesList());
                HostNetwork hostNetwork = HostNetwork.newBuilder()
                        .setNetwork(forHosts(network.get(), view))
                        .setAddress(addresses.ipv4())
                        .setIpv6Address(addresses.ipv6())
                        .setDataPort(dataPort(view))
                        .setContainerRange(attachment.getContainerRange())
                        .setIpv6ContainerRange(attachment.getIpv6ContainerRange())
                        .build();
                Network idOnly = Network.newBuilder().setId(id).build();
                networks.put(
                        id,
                        TopologyUpdate.of(
                                id,
                                Set.of(id),
                                Assignment.newBuilder().setNetwork(hostNetwork),
                                Assignment.newBuilder()
                                        .setNetwork(HostNetwork.newBuilder().setNetwork(idOnly))));
            }
        }
        return networks;
    }

    private static int dataPort(View view) {
        int port = view.cluster().map(Cluster::getVXLANUDPPort).orElse(0);
        return port == 0 ? DEFAULT_DATA_PORT : port;
    }

    private static boolean dataPortChanged(Change change) {
        return change.created()
                || change.deleted()
                || ((Cluster) change.before()).getVXLANUDPPort() != ((Cluster) change.after()).getVXLANUDPPort()
                || ((Cluster) change.before()).getSpec().getEncryptIngress()
                        != ((Cluster) change.after()).getSpec().getEncryptIngress();
    }

    /** Returns whether the node's change affects the entries of its tasks. */
    private static boolean affectsTaskEntries(Node before, Node after) {
        return before == null
                || after == null
                || TopologyUpdates.isAlive(before) != TopologyUpdates.isAlive(after)
                || !before.getDescription()
                        .getBootId()
                        .equals(after.getDescription().getBootId())
                || !before.getDescription()
                        .getHostname()
                        .equals(after.getDescription().getHostname());
    }

    private void put(String id, Optional<TopologyUpdate> after) {
        Optional<TopologyUpdate> before = Optional.ofNullable(entries.get(id));
        if (before.equals(after)) {
            return;
        }
        before.ifPresent(old -> old.networks().forEach(network -> removeFromNetwork(network, id)));
        after.ifPresentOrElse(
                entry -> {
                    entries.put(id, entry);
                    entry.networks()
                            .forEach(network -> entriesByNetwork
                                    .computeIfAbsent(network, key -> new HashMap<>())
                                    .put(id, entry));
                },
                () -> entries.remove(id));
        latestChanges.add(new EntryChange(before, after));
    }

    private void removeFromNetwork(String network, String id) {
        Map<String, TopologyUpdate> networkEntries = entriesByNetwork.get(network);
        networkEntries.remove(id);
        if (networkEntries.isEmpty()) {
            entriesByNetwork.remove(network);
        }
    }
}
