package org.skep.dispatcher.topology;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.protocol.AssignmentChange;

/**
 * The topology updates that one node has not received yet, with only the latest update per object. Updates are sent in
 * batches, because a new leader sends the full topology to all nodes at once.
 */
public final class PendingTopology {

    /** A full batch has a few hundred kilobytes. */
    private static final int MAX_BATCH_SIZE = 1_000;

    private final String nodeId;
    private final NetworkTopology topology;

    /** The rest of the full topology, which is sent first. A list needs a tenth of the memory of a map. */
    private Iterator<AssignmentChange> initial = Collections.emptyIterator();

    private Map<String, AssignmentChange> unsent = new LinkedHashMap<>();
    private Map<String, TopologyUpdate> networks = Map.of();

    /** The groups whose entries the node receives: its networks, its own ID, and possibly the idle nodes. */
    private Set<String> groups = Set.of();

    public PendingTopology(String nodeId, NetworkTopology topology) {
        this.nodeId = nodeId;
        this.topology = topology;
    }

    /** Queues the full topology of the node's networks. */
    public void reset() {
        unsent.clear();
        networks = Map.of();
        groups = Set.of();
        updateNetworks();
        initial = List.copyOf(unsent.values()).iterator();
        unsent = new LinkedHashMap<>();
    }

    /** Queues the latest topology changes that affect the node's networks. */
    public void onTopologyChanged() {
        for (NetworkTopology.EntryChange change : topology.latestChanges()) {
            change.before()
                    .filter(update -> update.affects(groups))
                    .ifPresent(update -> unsent.put(update.id(), update.removal()));
            change.after()
                    .filter(update -> update.affects(groups))
                    .ifPresent(update -> unsent.put(update.id(), update.update()));
        }
        updateNetworks();
    }

    /** Queues the updates for networks that the node has joined or left. */
    private void updateNetworks() {
        Map<String, TopologyUpdate> before = networks;
        networks = topology.networksOf(nodeId);
        boolean receivesIdleNodes = topology.receivesIdleNodes(nodeId);
        if (networks == before && receivesIdleNodes == groups.contains(IngressPeers.IDLE_NODES)) {
            return;
        }
        before.forEach((id, old) -> {
            if (!networks.containsKey(id)) {
                unsent.put(id, old.removal());
            }
        });
        networks.forEach((id, current) -> {
            if (!current.equals(before.get(id))) {
                unsent.put(id, current.update());
            }
        });
        Set<String> newGroups = new HashSet<>(networks.keySet());
        newGroups.add(nodeId);
        if (receivesIdleNodes) {
            newGroups.add(IngressPeers.IDLE_NODES);
        }
        setGroups(newGroups);
    }

    private void setGroups(Set<String> newGroups) {
        Set<String> oldGroups = groups;
        groups = newGroups;
        Stream.concat(oldGroups.stream(), newGroups.stream())
                .filter(group -> oldGroups.contains(group) != newGroups.contains(group))
                .flatMap(group -> topology.entriesOn(group).stream())
                .forEach(update -> {
                    boolean wasVisible = update.affects(oldGroups);
                    if (wasVisible != update.affects(newGroups)) {
                        unsent.put(update.id(), wasVisible ? update.removal() : update.update());
                    }
                });
    }

    public boolean hasUpdates() {
        return initial.hasNext() || !unsent.isEmpty();
    }

    /** Removes and returns the updates for one message. */
    public List<AssignmentChange> nextBatch() {
        List<AssignmentChange> batch = new ArrayList<>();
        while (initial.hasNext() && batch.size() < MAX_BATCH_SIZE) {
            batch.add(initial.next());
        }
        if (!initial.hasNext()) {
            initial = Collections.emptyIterator(); // releases the list
        }
        Iterator<AssignmentChange> rest = unsent.values().iterator();
        while (rest.hasNext() && batch.size() < MAX_BATCH_SIZE) {
            batch.add(rest.next());
            rest.remove();
        }
        return batch;
    }
}
