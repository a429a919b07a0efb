package org.skep.pki.authority;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.skep.api.ErrorCodes;
import org.skep.api.ErrorKind;
import org.skep.api.SkepException;
import org.skep.protocol.IssuanceStatus.State;
import org.skep.protocol.Node;
import org.skep.protocol.NodeCertificateStatusResponse;
import org.skep.store.Change;
import org.skep.store.Changes;
import org.skep.store.Kind;
import org.skep.store.Store;

/** Tracks the status requests of nodes that are waiting for a certificate. */
final class PendingCertificates implements AutoCloseable {

    /** Limits the number of waiting requests, because unauthenticated clients can send them. */
    private static final int MAX_WAITERS = 4096;

    private final Store store;
    private final Store.Watch watch;
    private final Map<String, List<CompletableFuture<NodeCertificateStatusResponse>>> waitersByNode = new HashMap<>();
    private int waiterCount;

    PendingCertificates(Store store) {
        this.store = store;
        this.watch = store.watch(EnumSet.of(Kind.NODE), this::onNodesChanged);
    }

    /** Completes when the node's certificate is issued or has failed. Cancel the future to stop waiting. */
    CompletableFuture<NodeCertificateStatusResponse> awaitCertificate(String nodeId) {
        if (nodeId.isEmpty()) {
            return CompletableFuture.failedFuture(
                    SkepException.user("INVALID_ARGUMENT", "the node's ID is missing", ""));
        }
        CompletableFuture<NodeCertificateStatusResponse> future = new CompletableFuture<>();
        synchronized (this) {
            if (waiterCount >= MAX_WAITERS) {
                return CompletableFuture.failedFuture(new SkepException(
                        ErrorKind.RESOURCE, "TOO_MANY_WAIT", "too many nodes are waiting for certificates", "", null));
            }
            // Register before reading the store, so that no change is missed.
            waitersByNode.computeIfAbsent(nodeId, id -> new ArrayList<>()).add(future);
            waiterCount++;
        }
        future.whenComplete((response, failure) -> removeWaiter(nodeId, future));
        completeIfDone(future, store.view().nodes().get(nodeId), nodeId);
        return future;
    }

    private static void completeIfDone(
            CompletableFuture<NodeCertificateStatusResponse> future, Optional<Node> node, String nodeId) {
        if (node.isEmpty()) {
            future.completeExceptionally(
                    SkepException.user(ErrorCodes.NOT_FOUND, "node " + nodeId + " does not belong to this swarm", ""));
            return;
        }
        State state = node.get().getCertificate().getStatus().getState();
        if (state == State.ISSUED || state == State.FAILED || state == State.ROTATE) {
            future.complete(NodeCertificateStatusResponse.newBuilder()
                    .setStatus(node.get().getCertificate().getStatus())
                    .setCertificate(node.get().getCertificate())
                    .build());
        }
    }

    private synchronized void removeWaiter(String nodeId, CompletableFuture<NodeCertificateStatusResponse> future) {
        List<CompletableFuture<NodeCertificateStatusResponse>> waiters = waitersByNode.get(nodeId);
        if (waiters != null && waiters.remove(future)) {
            waiterCount--;
            if (waiters.isEmpty()) {
                waitersByNode.remove(nodeId);
            }
        }
    }

    private void onNodesChanged(Changes changes) {
        for (Change change : changes.changes()) {
            for (CompletableFuture<NodeCertificateStatusResponse> future : waitingFor(change.id())) {
                completeIfDone(future, Optional.ofNullable((Node) change.after()), change.id());
            }
        }
    }

    private synchronized List<CompletableFuture<NodeCertificateStatusResponse>> waitingFor(String nodeId) {
        return List.copyOf(waitersByNode.getOrDefault(nodeId, List.of()));
    }

    @Override
    public void close() {
        watch.close();
        List<CompletableFuture<NodeCertificateStatusResponse>> remaining = new ArrayList<>();
        synchronized (this) {
            waitersByNode.values().forEach(remaining::addAll);
        }
        remaining.forEach(future -> future.completeExceptionally(
                SkepException.state(ErrorCodes.NO_LEADER, "this manager is no longer the leader", "try again")));
    }
}
