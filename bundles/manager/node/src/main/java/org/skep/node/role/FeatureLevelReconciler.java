package org.skep.node.role;

import java.util.List;
import java.util.Optional;
import org.skep.protocol.Cluster;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Node;
import org.skep.rules.UpgradeOrder;
import org.skep.rules.migration.StateMigration;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Reconciler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the swarm's feature level to the highest level that all managers support. The level is never lowered, because
 * stored objects may already use the level's features. For the same reason, the level is not raised during an upgrade,
 * which may still be rolled back.
 */
final class FeatureLevelReconciler implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelReconciler.class);

    private final Store store;
    private final String localNodeId;

    /**
     * @param localNodeId the ID of this node. Its stored description is ignored, because the description may predate an
     *     upgrade.
     */
    FeatureLevelReconciler(Store store, String localNodeId) {
        this.store = store;
        this.localNodeId = localNodeId;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        if (swarmLevel(view) > FeatureLevel.KNOWN) {
            LOG.warn("This manager's version of Skep is older than the swarm's feature level requires: upgrade it");
        }
        raise(view);
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        raise(view);
    }

    private void raise(View view) throws InterruptedException {
        if (swarmLevel(view) < FeatureLevel.KNOWN && swarmLevel(view) < targetLevel(view)) {
            Optional<Cluster> raised = store.update(tx -> {
                if (swarmLevel(tx) < targetLevel(tx)) {
                    StateMigration.complete(tx);
                }
                Optional<Cluster> updated = tx.cluster()
                        .filter(cluster -> cluster.getFeatureLevel() < targetLevel(tx))
                        .map(cluster -> cluster.toBuilder()
                                .setFeatureLevel(targetLevel(tx))
                                .build());
                updated.ifPresent(tx::update);
                return updated;
            });
            raised.ifPresent(cluster -> LOG.info("The swarm now uses feature level {}", cluster.getFeatureLevel()));
        }
    }

    private static int swarmLevel(View view) {
        return view.cluster().map(Cluster::getFeatureLevel).orElse(FeatureLevel.KNOWN);
    }

    /** Returns the highest level that all managers support, or the current level during an upgrade. */
    private int targetLevel(View view) {
        if (view.cluster()
                .map(Cluster::getUpgrade)
                .filter(UpgradeOrder::underWay)
                .isPresent()) {
            return swarmLevel(view);
        }
        List<Node> others = view.nodes().all().stream()
                .filter(node -> !node.getId().equals(localNodeId))
                .toList();
        return FeatureLevel.common(others);
    }

    @Override
    public String toString() {
        return "feature level";
    }
}
