package org.skep.allocator;

import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.protocol.Cluster;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.rules.IngressNetwork;
import org.skep.rules.StockEngine;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/** Allocates network resources for new and changed objects, and retries failed allocations when resources are freed. */
final class AllocatorLoop implements Reconciler {

    /**
     * How long a node keeps its address on a network after the node's last task on that network ends. A new task often
     * follows at once.
     */
    private static final Duration NODE_ADDRESS_RELEASE_DELAY = Duration.ofSeconds(30);

    private final Store store;
    private final Map<Kind, PendingAllocations> pendingByKind = new LinkedHashMap<>();
    private Timers timers;
    private AllocationState allocations;
    private NodeAllocator nodeAllocator;

    AllocatorLoop(Store store) {
        this.store = store;
    }

    @Override
    public void attach(Timers loopTimers) {
        timers = loopTimers;
    }

    @Override
    public void resync(View state) throws InterruptedException {
        // store.update also waits for pending transactions to commit. Those transactions may contain allocations that
        // the AllocationState below must include.
        store.update(tx -> {
            createIngressOnce(tx);
            return null;
        });
        View view = store.view();
        allocations = AllocationState.of(view);
        nodeAllocator = new NodeAllocator(allocations);
        NetworkAllocator networks = new NetworkAllocator(allocations, view);
        ServiceAllocator services = new ServiceAllocator(allocations, networks);
        // Kinds are allocated in insertion order, because each kind depends on the kinds before it.
        pendingByKind.clear();
        pendingByKind.put(Kind.NETWORK, new PendingAllocations(store, networks));
        pendingByKind.put(Kind.SERVICE, new PendingAllocations(store, services));
        // Nodes come before tasks, so that new tasks cannot take an address reserved for a node that already has tasks.
        pendingByKind.put(Kind.NODE, new PendingAllocations(store, nodeAllocator));
        pendingByKind.put(
                Kind.TASK, new PendingAllocations(store, new TaskAllocator(allocations, networks, services, timers)));

        Map<Kind, Set<String>> all = new EnumMap<>(Kind.class);
        view.networks().all().forEach(network -> addId(all, Kind.NETWORK, network.getId()));
        view.services().all().forEach(service -> addId(all, Kind.SERVICE, service.getId()));
        view.tasks().all().stream().filter(TaskAllocator::isNew).forEach(task -> addId(all, Kind.TASK, task.getId()));
        view.nodes().all().forEach(node -> addId(all, Kind.NODE, node.getId()));
        allocate(all, /* resourcesFreed= */ false);
        scheduleRelease(all.getOrDefault(Kind.NODE, Set.of()));
    }

    /**
     * Creates the ingress network if the swarm never had an ingress network, as in swarms created by Skep's first
     * release. The cluster's {@code ingress_given} flag records the creation, so that an ingress network that a user
     * removes is not created again.
     */
    private static void createIngressOnce(Transaction tx) {
        Cluster cluster = tx.cluster().orElse(null);
        if (cluster == null || cluster.getIngressGiven()) {
            return;
        }
        Network ingress = IngressNetwork.create();
        boolean nameIsFree = tx.networks()
                .named(ingress.getSpec().getAnnotations().getName())
                .isEmpty();
        if (nameIsFree
                && tx.networks().all().stream()
                        .noneMatch(network -> network.getSpec().getIngress())) {
            tx.create(ingress);
        }
        tx.update(cluster.toBuilder().setIngressGiven(true).build());
    }

    @Override
    public void changed(View state, List<Change> changes) throws InterruptedException {
        View view = store.view();
        Map<Kind, Set<String>> changed = new EnumMap<>(Kind.class);
        Set<String> releaseCandidates = new LinkedHashSet<>();
        boolean resourcesFreed = false;
        for (Change change : changes) {
            if (mayNeedAllocation(change)) {
                addId(changed, change.kind(), change.id());
            }
            if (change.after() instanceof Node node && StockEngine.runsOn(node)) {
                // The node got an ingress address on joining, before the managers knew that the node runs a stock
                // Docker Engine, which needs no address.
                releaseCandidates.add(node.getId());
            }
            if (!allocations.apply(change, view)) {
                continue;
            }
            resourcesFreed = true;
            if (change.kind() == Kind.TASK) {
                String nodeId = ((Task) (change.deleted() ? change.before() : change.after())).getNodeId();
                addId(changed, Kind.NODE, nodeId);
                releaseCandidates.add(nodeId);
            } else if (change.kind() == Kind.NETWORK) {
                view.nodes().all().forEach(node -> addId(changed, Kind.NODE, node.getId()));
            }
        }
        if (changed.containsKey(Kind.CLUSTER)) {
            store.update(tx -> {
                createIngressOnce(tx);
                return null;
            });
        }
        allocate(changed, resourcesFreed);
        scheduleRelease(releaseCandidates);
    }

    /** A task is allocated only while it is NEW, so its later status changes need no lookup. */
    private static boolean mayNeedAllocation(Change change) {
        return change.kind() != Kind.TASK
                || change.before() instanceof Task before && TaskAllocator.isNew(before)
                || change.after() instanceof Task after && TaskAllocator.isNew(after);
    }

    /** @param resourcesFreed whether to retry the allocations that failed earlier */
    private void allocate(Map<Kind, Set<String>> ids, boolean resourcesFreed) throws InterruptedException {
        for (Map.Entry<Kind, PendingAllocations> entry : pendingByKind.entrySet()) {
            entry.getValue().allocate(ids.getOrDefault(entry.getKey(), Set.of()));
            if (resourcesFreed) {
                entry.getValue().retry();
            }
        }
    }

    /** Releases, after a delay, the addresses of these nodes on networks where they have no tasks. */
    private void scheduleRelease(Set<String> nodeIds) {
        View view = store.view();
        List<String> nodesWithUnusedAddresses = nodeIds.stream()
                .filter(id -> nodeAllocator.hasUnusedAddresses(view, id))
                .toList();
        if (!nodesWithUnusedAddresses.isEmpty()) {
            timers.after(
                    NODE_ADDRESS_RELEASE_DELAY,
                    () -> Batches.update(store, nodesWithUnusedAddresses, nodeAllocator::releaseUnused));
        }
    }

    private static void addId(Map<Kind, Set<String>> ids, Kind kind, String id) {
        ids.computeIfAbsent(kind, any -> new LinkedHashSet<>()).add(id);
    }

    @Override
    public String toString() {
        return "allocator";
    }
}
