package org.skep.allocator;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Node;
import org.skep.rules.StockEngine;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Allocates an address to each node on the ingress network and on the networks that the node's tasks use. On attachable
 * networks the node also gets an address range for standalone containers. These containers do not request addresses
 * from a manager, so the node keeps the range for as long as the node is in the swarm. Nodes that run a stock Docker
 * Engine instead of Skep get no addresses.
 */
final class NodeAllocator implements PendingAllocations.ObjectAllocator {

    private final AllocationState allocations;

    NodeAllocator(AllocationState allocations) {
        this.allocations = allocations;
    }

    @Override
    public boolean isAllocated(View view, String id) {
        return view.nodes()
                .get(id)
                .filter(node -> !missingNetworks(node).isEmpty()
                        || !attachmentsToRemovedNetworks(node).isEmpty())
                .isEmpty();
    }

    @Override
    public void allocate(Transaction tx, String id) throws NotAllocatableException {
        if (isAllocated(tx, id)) {
            return;
        }
        Node found = tx.nodes().get(id).orElseThrow();
        Node node = without(found, attachmentsToRemovedNetworks(found));
        Node.Builder allocated = node.toBuilder();
        NotAllocatableException failure = null;
        for (String network : missingNetworks(node)) {
            try {
                allocated.addAttachments(attachment(node, network, tx.nodes().size()));
            } catch (NotAllocatableException e) {
                failure = e;
            }
        }
        // Store the successful attachments even if another attachment failed.
        tx.update(allocated.build());
        if (failure != null) {
            throw failure;
        }
    }

    private NetworkAttachment attachment(Node node, String networkId, int nodeCount) throws NotAllocatableException {
        NetworkAddresses network = allocations.network(networkId).orElseThrow();
        NetworkAttachment.Builder attachment = NetworkAttachment.newBuilder()
                .setNetwork(Network.newBuilder().setId(networkId))
                .addAllAddresses(network.allocateForNode(node.getId()));
        if (allocations.attachableNetworkDrivers().containsKey(networkId)) {
            network.allocateContainerRanges(node.getId(), attachment, nodeCount);
        }
        // The node joins this network only for standalone containers, so its address is useless without a range.
        if (attachment.getContainerRange().isEmpty() && !requiredNetworks(node).contains(networkId)) {
            network.release(node.getId(), attachment.getAddressesList());
            throw new NotAllocatableException(
                    "network " + network + " has too few free addresses for standalone containers");
        }
        return attachment.build();
    }

    /** Returns whether the node has an address on a network that none of its tasks uses. */
    boolean hasUnusedAddresses(View view, String id) {
        return view.nodes()
                .get(id)
                .filter(node -> !unusedAttachments(node).isEmpty())
                .isPresent();
    }

    /** Releases the node's addresses on networks that none of its tasks uses. */
    void releaseUnused(Transaction tx, String id) {
        tx.nodes().get(id).ifPresent(node -> {
            Set<NetworkAttachment> unusedAttachments = unusedAttachments(node);
            for (NetworkAttachment attachment : unusedAttachments) {
                allocations
                        .network(attachment.getNetwork().getId())
                        .ifPresent(network -> network.removeNode(id, attachment));
            }
            tx.update(without(node, unusedAttachments));
        });
    }

    private static Node without(Node node, Set<NetworkAttachment> removed) {
        List<NetworkAttachment> remaining = node.getAttachmentsList().stream()
                .filter(attachment -> !removed.contains(attachment))
                .toList();
        return removed.isEmpty()
                ? node
                : node.toBuilder()
                        .clearAttachments()
                        .addAllAttachments(remaining)
                        .build();
    }

    /** Returns the networks on which the node should have an address but has none. */
    private Set<String> missingNetworks(Node node) {
        if (StockEngine.runsOn(node)) {
            return Set.of();
        }
        Set<String> missingNetworks = requiredNetworks(node);
        allocations.attachableNetworkDrivers().forEach((network, driver) -> {
            if (hasNetworkDriver(node, driver)) {
                missingNetworks.add(network);
            }
        });
        // Keep only the allocated networks on which the node has no address yet.
        missingNetworks.removeIf(id -> allocations
                .network(id)
                .filter(network -> !network.hasNode(node.getId()))
                .isEmpty());
        return missingNetworks;
    }

    private static boolean hasNetworkDriver(Node node, String networkDriver) {
        return node.getDescription().getEngine().getPluginsList().stream()
                .anyMatch(plugin ->
                        plugin.getType().equals("Network") && plugin.getName().equals(networkDriver));
    }

    /** Returns the networks that the node's tasks and the routing mesh require. */
    private Set<String> requiredNetworks(Node node) {
        Set<String> requiredNetworks = new LinkedHashSet<>();
        allocations.ingressNetworkId().ifPresent(requiredNetworks::add);
        requiredNetworks.addAll(allocations.networksUsedBy(node.getId()));
        return requiredNetworks;
    }

    private Set<NetworkAttachment> attachmentsToRemovedNetworks(Node node) {
        Set<NetworkAttachment> attachmentsToRemovedNetworks = new HashSet<>(node.getAttachmentsList());
        attachmentsToRemovedNetworks.removeIf(attachment ->
                allocations.network(attachment.getNetwork().getId()).isPresent());
        return attachmentsToRemovedNetworks;
    }

    private Set<NetworkAttachment> unusedAttachments(Node node) {
        if (StockEngine.runsOn(node)) {
            return new HashSet<>(node.getAttachmentsList());
        }
        Set<String> requiredNetworks = requiredNetworks(node);
        Set<NetworkAttachment> unusedAttachments = new HashSet<>(node.getAttachmentsList());
        unusedAttachments.removeIf(
                attachment -> requiredNetworks.contains(attachment.getNetwork().getId())
                        || !attachment.getContainerRange().isEmpty());
        return unusedAttachments;
    }
}
