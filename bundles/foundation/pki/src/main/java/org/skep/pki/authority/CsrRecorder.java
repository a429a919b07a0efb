package org.skep.pki.authority;

import com.google.protobuf.ByteString;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.skep.pki.JoinToken;
import org.skep.pki.NodeKeys;
import org.skep.pki.x509.CertificateRequest;
import org.skep.protocol.Certificate;
import org.skep.protocol.Cluster;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Ids;
import org.skep.protocol.IssuanceStatus;
import org.skep.protocol.IssueNodeCertificateRequest;
import org.skep.protocol.IssueNodeCertificateResponse;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.upgrade.PreviousRelease;
import org.skep.store.Capacity;
import org.skep.store.Store;
import org.skep.store.Transaction;

/** Records certificate signing requests (CSRs) in node objects, where {@code CsrSigner} picks them up. */
final class CsrRecorder {

    private final Store store;
    private final JoinRateLimiter rateLimiter;

    CsrRecorder(Store store, JoinRateLimiter rateLimiter) {
        this.store = store;
        this.rateLimiter = rateLimiter;
    }

    /**
     * @param caller the node that renews its certificate; empty for a node that joins with a token
     * @param address the caller's address
     */
    CompletionStage<IssueNodeCertificateResponse> submit(
            Optional<NodeIdentity> caller, String address, IssueNodeCertificateRequest request) {
        try {
            if (request.getCsr().isEmpty()) {
                throw invalid("it is empty");
            }
            if (caller.isPresent()) {
                rateLimiter.checkLimit(caller.get());
                validateCsr(request.getCsr());
                return store.updateAsync(tx -> recordRenewal(tx, caller.get(), request));
            }
            rateLimiter.checkLimit(address);
            return store.updateAsync(tx -> admitNode(tx, request)).whenComplete((response, failure) -> {
                if (failure != null && isInvalidToken(failure)) {
                    rateLimiter.recordInvalidToken(address);
                }
            });
        } catch (SkepException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private static boolean isInvalidToken(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof SkepException error && error.code().equals(JoinToken.INVALID);
    }

    private static void validateCsr(ByteString csr) {
        try {
            CertificateRequest.publicKey(csr.toByteArray());
        } catch (GeneralSecurityException e) {
            throw invalid(e.getMessage());
        }
    }

    private static SkepException invalid(String reason) {
        return SkepException.user("INVALID_CSR", "invalid certificate signing request: " + reason, "");
    }

    private static IssueNodeCertificateResponse recordRenewal(
            Transaction tx, NodeIdentity caller, IssueNodeCertificateRequest request) {
        Cluster cluster = cluster(tx);
        if (!cluster.getId().equals(caller.clusterId()) || cluster.containsBlacklistedCertificates(caller.nodeId())) {
            throw SkepException.user(
                    "PERMISSION_DENIED", "node " + caller.nodeId() + " was removed from this swarm", "");
        }
        Node node = tx.nodes()
                .get(caller.nodeId())
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.NOT_FOUND, "node " + caller.nodeId() + " does not belong to this swarm", ""));
        // A retry with the same CSR must not restart the issuance.
        if (!node.getCertificate().getCsr().equals(request.getCsr())) {
            tx.update(node.toBuilder()
                    .setCertificate(node.getCertificate().toBuilder()
                            .setRole(request.getWorkerOnly() ? NodeRole.NODE_ROLE_WORKER : node.getRole())
                            .setCsr(request.getCsr())
                            .setCn(node.getId())
                            .setStatus(state(IssuanceStatus.State.RENEW)))
                    .build());
        }
        return toResponse(node);
    }

    private static IssueNodeCertificateResponse admitNode(Transaction tx, IssueNodeCertificateRequest request) {
        NodeRole role = JoinToken.role(cluster(tx).getRootCa().getJoinTokens(), request.getToken())
                .orElseThrow(
                        () -> SkepException.user(
                                JoinToken.INVALID,
                                "a valid join token is necessary to join this swarm",
                                "the token may have been rotated; run 'swarm join-token' on a manager to get the current token"));
        if (role == NodeRole.NODE_ROLE_MANAGER && request.getWorkerOnly()) {
            throw SkepException.state(
                    NodeKeys.WORKER_ONLY,
                    "the join token is for a manager, but this node can only be a worker",
                    "run 'swarm join-token worker' to get the worker token");
        }
        checkFeatureLevel(request.getFeatureLevel());
        validateCsr(request.getCsr());
        // A retry after a lost response must not create a second node.
        Optional<Node> existing = tx.nodes().all().stream()
                .filter(node -> node.getCertificate().getCsr().equals(request.getCsr()) && node.getRole() == role)
                .findFirst();
        if (existing.isPresent()) {
            return toResponse(existing.get());
        }
        String id = Ids.random();
        Node node = Node.newBuilder()
                .setId(id)
                .setRole(role)
                .setSpec(NodeSpec.newBuilder()
                        .setDesiredRole(role)
                        .setMembership(NodeSpec.Membership.ACCEPTED)
                        .setAvailability(request.getAvailability()))
                .setCertificate(Certificate.newBuilder()
                        .setRole(role)
                        .setCsr(request.getCsr())
                        .setCn(id)
                        .setStatus(state(IssuanceStatus.State.PENDING)))
                .build();
        Capacity before = tx.capacity();
        tx.create(node);
        tx.capacity().checkChangeFrom(before);
        if (role == NodeRole.NODE_ROLE_MANAGER && request.getHeapBytes() > 0) {
            tx.capacity().checkManager(new Capacity.Manager("this node", request.getHeapBytes()));
        }
        return toResponse(node);
    }

    /** The dispatcher checks the version of a node that sends no level, when that node opens its first session. */
    private static void checkFeatureLevel(int level) {
        if (level != 0 && Math.abs(level - FeatureLevel.KNOWN) > 1) {
            throw SkepException.state(
                    "VERSION_MISMATCH",
                    "cannot join the swarm: this node's version of Skep is more than one release "
                            + (level < FeatureLevel.KNOWN ? "older" : "newer") + " than the leader's version",
                    PreviousRelease.UPGRADE_HINT);
        }
    }

    private static Cluster cluster(Transaction tx) {
        return tx.cluster()
                .orElseThrow(
                        () -> SkepException.state(ErrorCodes.NO_LEADER, "the swarm is still starting", "try again"));
    }

    private static IssuanceStatus state(IssuanceStatus.State state) {
        return IssuanceStatus.newBuilder().setState(state).build();
    }

    private static IssueNodeCertificateResponse toResponse(Node node) {
        return IssueNodeCertificateResponse.newBuilder()
                .setNodeId(node.getId())
                .setNodeMembership(node.getSpec().getMembership())
                .build();
    }
}
