package org.skep.node.role;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.SkepException;
import org.skep.protocol.Cluster;
import org.skep.protocol.IssuanceStatus;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.store.Change;
import org.skep.store.Consensus;
import org.skep.store.Quorum;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes nodes to their desired roles, in an order that ensures a node never has a vote while deleting its Raft log.
 * <ul>
 * <li>Promotion: the role changes, the node gets a manager certificate and replicates as a learner, and then the node
 * becomes a voter.
 * <li>Demotion: the vote is removed, the role changes, and the node deletes its log before getting a worker
 * certificate.
 * </ul>
 *
 * <p>Only a node with a worker certificate is promoted, so each change finishes before the opposite change starts.
 */
final class RoleReconciler implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(RoleReconciler.class);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

    private final Store store;
    private final Consensus consensus;
    private final Loop loop;

    /** Nodes with a Raft membership change in progress. */
    private final Set<String> nodesWithPendingChange = new HashSet<>();

    /** The reason why each node's role change is blocked. Also read by other threads. */
    private final Map<String, String> blockers = new ConcurrentHashMap<>();

    private Timers timers;
    private Loop.Timer retry;

    RoleReconciler(Store store, Consensus consensus, Loop loop) {
        this.store = store;
        this.consensus = consensus;
        this.loop = loop;
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        reconcile(view);
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        reconcile(view);
    }

    /** Schedules a reconciliation of all nodes, because the Raft membership has changed. Thread-safe. */
    void requestReconcile() {
        loop.execute(() -> timers.after(Duration.ZERO, () -> reconcile(store.view())));
    }

    /** Returns the reason why the node's role change is blocked, if it is. Thread-safe. */
    Optional<String> findBlocker(String nodeId) {
        return Optional.ofNullable(blockers.get(nodeId));
    }

    private void reconcile(View view) throws InterruptedException {
        Consensus.Status status = consensus.status();
        for (Node node : view.nodes().all()) {
            boolean manager = node.getRole() == NodeRole.NODE_ROLE_MANAGER;
            boolean desiredManager = node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER;
            if (nodesWithPendingChange.contains(node.getId())) {
                continue;
            }
            if (manager && desiredManager) {
                addVoter(node, view, status);
            } else if (manager) {
                demote(node, status);
            } else if (desiredManager && !hasWorkerCertificate(node)) {
                blockers.put(node.getId(), "must finish its previous demotion first");
            } else if (desiredManager) {
                blockers.remove(node.getId());
                setRole(node.getId(), NodeRole.NODE_ROLE_MANAGER);
            }
            // The role change is complete once both the role and the Raft vote match the desired role.
            if (manager == desiredManager
                    && member(status, node.getId())
                                    .filter(Consensus.Member::voter)
                                    .isPresent()
                            == desiredManager) {
                blockers.remove(node.getId());
            }
        }
        status.members().stream()
                .filter(member -> member.voter() && !member.nodeId().equals(status.self()))
                .filter(member -> !nodesWithPendingChange.contains(member.nodeId()))
                .filter(member -> !isManager(view, member.nodeId()))
                .forEach(member -> removeStaleVoter(member.nodeId(), status));
    }

    private static boolean isManager(View view, String nodeId) {
        return view.nodes()
                .get(nodeId)
                .filter(node -> node.getRole() == NodeRole.NODE_ROLE_MANAGER)
                .isPresent();
    }

    /**
     * Removes a Raft voter whose node is not a manager. A previous leader may have added the voter before seeing the
     * node's demotion.
     */
    private void removeStaleVoter(String nodeId, Consensus.Status status) {
        if (keepsQuorum(nodeId, status)) {
            // The Raft membership may be newer than the applied state, so check again after the barrier.
            CompletionStage<Void> removal = consensus
                    .barrier()
                    .thenCompose(proven -> isManager(store.view(), nodeId)
                            ? CompletableFuture.<Void>completedStage(null)
                            : consensus.remove(nodeId));
            changeMembership(nodeId, removal, "cannot be demoted yet", () -> {});
        }
    }

    private static Optional<Consensus.Member> member(Consensus.Status status, String nodeId) {
        return status.members().stream()
                .filter(known -> known.nodeId().equals(nodeId))
                .findFirst();
    }

    /**
     * Returns whether the node's worker certificate has been issued. Until then, the node may still be finishing a
     * demotion.
     */
    private static boolean hasWorkerCertificate(Node node) {
        return node.getCertificate().getRole() == NodeRole.NODE_ROLE_WORKER
                && node.getCertificate().getStatus().getState() == IssuanceStatus.State.ISSUED;
    }

    private void addVoter(Node node, View view, Consensus.Status status) {
        boolean isLearner = member(status, node.getId())
                .filter(known -> !known.voter() && known.reachable())
                .isPresent();
        int requiredLevel = view.cluster().map(Cluster::getFeatureLevel).orElse(0);
        if (isLearner && node.getDescription().getFeatureLevel() < requiredLevel) {
            // Report nothing for a node without a description: such a node has just joined and has not reported its
            // feature level yet.
            if (node.hasDescription()) {
                reportBlocker(
                        node.getId(),
                        "cannot become a voter: it runs an older version of Skep than the other managers");
            }
        } else if (isLearner) {
            changeMembership(
                    node.getId(),
                    consensus.add(node.getId(), CATCH_UP_TIMEOUT),
                    "cannot become a voter yet",
                    () -> LOG.info("Node {} is now a voting manager", node.getId()));
        }
    }

    private void demote(Node node, Consensus.Status status) throws InterruptedException {
        Optional<Consensus.Member> member = member(status, node.getId());
        if (member.filter(Consensus.Member::voter).isEmpty()) {
            setRole(node.getId(), NodeRole.NODE_ROLE_WORKER);
            return;
        }
        if (!keepsQuorum(node.getId(), status)) {
            return;
        }
        changeMembership(node.getId(), consensus.remove(node.getId()), "cannot be demoted yet", () -> {
            LOG.info("Node {} is no longer a voting manager", node.getId());
            setRole(node.getId(), NodeRole.NODE_ROLE_WORKER);
        });
    }

    /**
     * Returns whether the other voters have a quorum without the node. If not, reports the reason and schedules a
     * retry.
     */
    private boolean keepsQuorum(String nodeId, Consensus.Status status) {
        Quorum remaining = Quorum.of(status, other -> !other.nodeId().equals(nodeId));
        if (remaining.holds()) {
            return true;
        }
        reportBlocker(
                nodeId,
                "cannot be demoted: "
                        + (remaining.voters() == 0
                                ? "it is the last voting manager"
                                : "the swarm would lose its quorum, because only " + remaining.reachable() + " of "
                                        + remaining.voters() + " other managers can be reached"));
        scheduleRetry();
        return false;
    }

    private void setRole(String nodeId, NodeRole role) throws InterruptedException {
        store.update(tx -> {
            tx.nodes()
                    .get(nodeId)
                    .filter(node -> node.getRole() != role)
                    .filter(node -> role == NodeRole.NODE_ROLE_WORKER
                            || node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER
                                    && hasWorkerCertificate(node))
                    .ifPresent(node -> {
                        Node.Builder next = node.toBuilder().setRole(role);
                        if (role == NodeRole.NODE_ROLE_WORKER) {
                            next.clearManagerStatus();
                        }
                        tx.update(next.build());
                    });
            return null;
        });
    }

    private void changeMembership(
            String nodeId, CompletionStage<Void> stage, String failureMessage, Timers.Step onSuccess) {
        nodesWithPendingChange.add(nodeId);
        stage.whenComplete((nothing, failure) -> loop.execute(() -> {
            String reason = failure == null ? runAndGetError(onSuccess) : reason(failure);
            nodesWithPendingChange.remove(nodeId);
            if (reason.isEmpty()) {
                blockers.remove(nodeId);
                requestReconcile();
            } else {
                reportBlocker(nodeId, failureMessage + ": " + reason);
                scheduleRetry();
            }
        }));
    }

    /** @return the error message; empty on success */
    private static String runAndGetError(Timers.Step step) {
        try {
            step.run();
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "interrupted";
        } catch (RuntimeException | Error e) {
            return reason(e);
        }
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof SkepException known ? known.line() : String.valueOf(cause.getMessage());
    }

    private void reportBlocker(String nodeId, String reason) {
        if (!reason.equals(blockers.put(nodeId, reason))) {
            LOG.warn("Node {} {}", nodeId, reason);
        }
    }

    private void scheduleRetry() {
        if (retry != null) {
            retry.cancel();
        }
        retry = timers.after(RETRY_DELAY, () -> reconcile(store.view()));
    }
}
