package org.skep.control.server.volume;

import java.util.List;
import java.util.Map;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.rules.StockEngine;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.TableIndex;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Reconciler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches the nodes for data that existed before a volume's first task, such as a volume of the engine. After a restore
 * of the swarm, also finds the data that has moved since the backup.
 */
public final class VolumeSearch implements Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeSearch.class);

    private static final int NAMES_PER_REQUEST = 200;

    private static final TableIndex<Volume> UNSEARCHED =
            TableIndex.matching(volume -> needsSearch(volume) || volume.getRestored());
    private static final TableIndex<Volume> UNSEARCHED_NODES =
            TableIndex.of(volume -> volume.getUnsearchedNodeIdsList().stream());

    private final Store store;
    private final NodeRequestBroker broker;

    /** Whether a volume waits until more nodes can answer. */
    private boolean awaitingNodes;

    public VolumeSearch(Store store, NodeRequestBroker broker) {
        this.store = store;
        this.broker = broker;
    }

    private static boolean needsSearch(Volume volume) {
        return !volume.getSearched() && VolumeLocations.isTracked(volume);
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        if (changes.stream()
                .anyMatch(change -> change.kind() == Kind.NODE
                        ? awaitingNodes
                                && (isReady(change.before()) != isReady(change.after()) || isGone(change.after()))
                        : change.after() instanceof Volume volume && needsSearch(volume))) {
            resync(store.view());
        }
        for (Change change : changes) {
            if (isReady(change.after()) && !isReady(change.before())) {
                searchLate((Node) change.after());
            }
        }
    }

    /** Data that is found now becomes the current data only if the volume has none yet. */
    private void searchLate(Node node) throws InterruptedException {
        List<Volume> volumes = store.view()
                .volumes()
                .by(UNSEARCHED_NODES)
                .get(node.getId())
                .filter(volume -> !volume.getRestored())
                .toList();
        for (int from = 0; from < volumes.size(); from += NAMES_PER_REQUEST) {
            search(volumes.subList(from, Math.min(from + NAMES_PER_REQUEST, volumes.size())), List.of(node));
        }
    }

    private static boolean isReady(Object node) {
        return node instanceof Node present && VolumeNodes.isReady(present);
    }

    private static boolean isGone(Object node) {
        return !(node instanceof Node present) || present.getStatus().getState() == NodeStatus.State.DOWN;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        List<Volume> unsearched = view.volumes().by(UNSEARCHED).stream().toList();
        awaitingNodes = false;
        if (unsearched.isEmpty()) {
            return;
        }
        List<Node> nodes = view.nodes().all().stream()
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                .toList();
        boolean allReady = nodes.stream().allMatch(VolumeNodes::isReady);
        List<Volume> due = unsearched.stream()
                .filter(volume -> allReady || !volume.getRestored())
                .toList();
        awaitingNodes = due.size() < unsearched.size() || due.stream().anyMatch(Volume::getRestored);
        for (int from = 0; from < due.size(); from += NAMES_PER_REQUEST) {
            search(
                    due.subList(from, Math.min(from + NAMES_PER_REQUEST, due.size())),
                    nodes.stream().filter(node -> !StockEngine.runsOn(node)).toList());
        }
    }

    private void search(List<Volume> volumes, List<Node> nodes) throws InterruptedException {
        VolumeQuery query = VolumeQuery.newBuilder()
                .addAllNames(volumes.stream().map(Names::of).toList())
                .setListUsers(volumes.stream().anyMatch(Volume::getRestored))
                .build();
        Map<String, VolumeReport> reports = VolumeNodes.queryAll(broker, nodes, query);
        nodes.stream()
                .filter(node -> !reports.get(node.getId()).getProblem().isEmpty())
                .findFirst()
                .ifPresent(node -> LOG.warn(
                        "cannot search node {} for the data of new volumes: {}",
                        Names.of(node),
                        reports.get(node.getId()).getProblem()));
        Batches.update(
                store,
                volumes,
                (tx, asked) -> tx.volumes()
                        .get(asked.getId())
                        .filter(volume -> needsSearch(volume)
                                || (volume.getRestored() || volume.getUnsearchedNodeIdsCount() > 0)
                                        && volume.getLocationsList().equals(asked.getLocationsList())
                                        && VolumeLease.isIdle(volume))
                        .ifPresent(volume -> tx.update(new FoundCopies(tx, Names.of(volume), reports)
                                .addTo(withUnsearchedNodes(volume, reports, tx)))));
    }

    /** The search after a restore is repeated until all hosts have responded, and needs no list. */
    private static Volume withUnsearchedNodes(Volume volume, Map<String, VolumeReport> reports, View view) {
        List<String> unsearched = view.nodes().all().stream()
                .map(Node::getId)
                .filter(id -> !volume.getRestored()
                        && (needsSearch(volume)
                                || volume.getUnsearchedNodeIdsList().contains(id))
                        && !reports.getOrDefault(id, VolumeReport.getDefaultInstance())
                                .containsVolumes(Names.of(volume)))
                .toList();
        return volume.toBuilder()
                .clearUnsearchedNodeIds()
                .addAllUnsearchedNodeIds(unsearched)
                .build();
    }

    @Override
    public String toString() {
        return "volume search";
    }
}
