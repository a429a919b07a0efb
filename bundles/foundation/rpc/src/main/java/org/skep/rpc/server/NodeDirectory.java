package org.skep.rpc.server;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.skep.api.node.NodeIdentity;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.store.View;

/**
 * Detects removed and demoted nodes, whose certificates are still valid, by looking them up in this manager's cluster
 * state.
 */
final class NodeDirectory {

    private final Supplier<Optional<View>> state;
    private final BooleanSupplier isUpToDate;

    /**
     * @param state empty while this manager has no state; only certificates are checked then
     * @param isUpToDate whether the state includes all committed changes; otherwise a manager that has just joined may be
     *     missing
     */
    NodeDirectory(Supplier<Optional<View>> state, BooleanSupplier isUpToDate) {
        this.state = state;
        this.isUpToDate = isUpToDate;
    }

    boolean hasState() {
        return state.get().isPresent();
    }

    /**
     * Returns whether the node was removed from the swarm. A manager that is missing from an up-to-date state counts as
     * removed.
     */
    boolean isRemoved(NodeIdentity node) {
        // Read this flag before the state. Otherwise an older state could be treated as up to date.
        boolean upToDate = isUpToDate.getAsBoolean();
        View view = state.get().orElse(null);
        if (view == null || view.cluster().isEmpty()) {
            return false;
        }
        return view.cluster().get().containsBlacklistedCertificates(node.nodeId())
                || upToDate && node.manager() && view.nodes().get(node.nodeId()).isEmpty();
    }

    /** Returns whether the node was demoted, even though it may still have a manager certificate. */
    boolean isDemoted(NodeIdentity node) {
        return state.get()
                .flatMap(view -> view.nodes().get(node.nodeId()))
                .filter(NodeDirectory::isWorker)
                .isPresent();
    }

    private static boolean isWorker(Node node) {
        return node.getRole() == NodeRole.NODE_ROLE_WORKER
                && node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_WORKER;
    }
}
