package org.skep.pki.authority;

import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.skep.api.node.NodeIdentity;
import org.skep.pki.NodeCertificates;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.CertificateRequest;
import org.skep.protocol.Certificate;
import org.skep.protocol.Cluster;
import org.skep.protocol.IssuanceStatus;
import org.skep.protocol.IssuanceStatus.State;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec.Membership;
import org.skep.protocol.RootCA;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Signs pending certificate requests with the node's role, or with the worker role if the node requested that. */
final class CsrSigner implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(CsrSigner.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final Store store;
    private Timers timers;
    private RootCA loadedRoot = RootCA.getDefaultInstance();
    private CertificateAuthority authority;

    CsrSigner(Store store) {
        this.store = store;
    }

    /**
     * The result of signing a node's request.
     *
     * @param requestingNode the node object at the time of signing
     */
    private record SigningResult(Node requestingNode, Certificate certificate) {}

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        sign(view, List.copyOf(view.nodes().all()));
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        Set<String> ids = new LinkedHashSet<>();
        for (Change change : changes) {
            if (change.kind() == Kind.NODE) {
                ids.add(change.id());
            }
        }
        List<Node> nodes = new ArrayList<>();
        ids.forEach(id -> view.nodes().get(id).ifPresent(nodes::add));
        sign(view, nodes);
    }

    private void sign(View view, List<Node> nodes) throws InterruptedException {
        List<Node> pending = nodes.stream().filter(CsrSigner::isPending).toList();
        Cluster cluster = view.cluster().orElse(null);
        if (pending.isEmpty() || cluster == null) {
            return;
        }
        try {
            if (authority == null || !loadedRoot.equals(cluster.getRootCa())) {
                authority = CertificateAuthority.of(cluster.getRootCa());
                loadedRoot = cluster.getRootCa();
            }
        } catch (GeneralSecurityException e) {
            LOG.error("Cannot sign certificates: the swarm's root CA is not readable: {}", e.getMessage());
            timers.after(RETRY_DELAY, () -> resync(store.view()));
            return;
        }
        Instant now = timers.now();
        List<SigningResult> signed =
                pending.stream().map(node -> sign(cluster, node, now)).toList();
        Batches.update(
                store,
                signed,
                (tx, result) -> tx.nodes()
                        .get(result.requestingNode().getId())
                        .filter(node -> isPending(node)
                                && node.getCertificate()
                                        .getCsr()
                                        .equals(result.requestingNode()
                                                .getCertificate()
                                                .getCsr())
                                && node.getRole() == result.requestingNode().getRole())
                        .ifPresent(node -> tx.update(node.toBuilder()
                                .setCertificate(result.certificate())
                                .build())));
    }

    private static boolean isPending(Node node) {
        State state = node.getCertificate().getStatus().getState();
        return (state == State.PENDING || state == State.RENEW)
                && node.getSpec().getMembership() == Membership.ACCEPTED;
    }

    private SigningResult sign(Cluster cluster, Node node, Instant now) {
        boolean manager = node.getRole() == NodeRole.NODE_ROLE_MANAGER
                && node.getCertificate().getRole() == NodeRole.NODE_ROLE_MANAGER;
        Certificate unsigned = node.getCertificate().toBuilder()
                .setRole(manager ? NodeRole.NODE_ROLE_MANAGER : NodeRole.NODE_ROLE_WORKER)
                .setCn(node.getId())
                .build();
        NodeIdentity identity = new NodeIdentity(node.getId(), manager, cluster.getId());
        try {
            PublicKey key =
                    CertificateRequest.publicKey(node.getCertificate().getCsr().toByteArray());
            return new SigningResult(
                    node,
                    NodeCertificates.issued(
                            unsigned, authority.issue(key, identity, NodeCertificates.life(cluster), now)));
        } catch (GeneralSecurityException e) {
            LOG.warn("Cannot issue a certificate for node {}: {}", node.getId(), e.getMessage());
            return new SigningResult(
                    node,
                    unsigned.toBuilder()
                            .setStatus(IssuanceStatus.newBuilder()
                                    .setState(State.FAILED)
                                    .setErr(String.valueOf(e.getMessage())))
                            .build());
        }
    }

    @Override
    public String toString() {
        return "certificate signer";
    }
}
