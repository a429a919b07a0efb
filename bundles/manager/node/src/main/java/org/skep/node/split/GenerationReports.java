package org.skep.node.split;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers.Manager;
import org.skep.node.lifecycle.ManagerServices;
import org.skep.node.state.NodeRecord;
import org.skep.node.state.NodeState;
import org.skep.pki.RootSignatures;
import org.skep.protocol.Cluster;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Peer;
import org.skep.protocol.RootCA;
import org.skep.protocol.Times;
import org.skep.protocol.generation.GenerationStatus;
import org.skep.protocol.generation.SignedGeneration;
import org.skep.store.Consensus;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.generation.Generation;
import org.skep.store.generation.GenerationReport;

/** Creates this manager's signed report, and reads the reports of other managers. Thread-safe. */
final class GenerationReports {

    private final NodeState state;
    private final ManagerServices services;

    /** Avoids a signature for each request. */
    private SignedGeneration lastSigned = SignedGeneration.getDefaultInstance();

    private RootCA lastSigner = RootCA.getDefaultInstance();

    GenerationReports(NodeState state, ManagerServices services) {
        this.state = state;
        this.services = services;
    }

    /** Returns empty unless this node runs Raft. */
    Optional<GenerationReport> own() {
        Store store = services.store();
        Optional<Generation> generation = services.generation();
        Optional<NodeRecord> self = state.member();
        if (store == null || generation.isEmpty() || self.isEmpty()) {
            return Optional.empty();
        }
        View view = store.view();
        GenerationStatus.Builder status = GenerationStatus.newBuilder()
                .setGeneration(generation.get().text())
                .addAllManagers(managers(view, self.get()));
        Optional<Cluster> forced =
                view.cluster().filter(cluster -> generation.get().isForced());
        forced.ifPresent(cluster -> status.addAllFormerManagers(formerManagers(view, cluster, generation.get())));
        ByteString bytes = status.build().toByteString();
        return Optional.of(parse(forced.map(cluster -> sign(cluster.getRootCa(), bytes))
                .orElseGet(() -> SignedGeneration.newBuilder().setStatus(bytes).build())));
    }

    /** Lists only Raft members, because after a force or a restart the store can still list the former managers. */
    private List<Peer> managers(View view, NodeRecord self) {
        Set<String> members = services.consensus().stream()
                .flatMap(status -> status.members().stream())
                .map(Consensus.Member::nodeId)
                .collect(Collectors.toSet());
        return members.stream()
                .sorted()
                .map(id -> Peer.newBuilder()
                        .setNodeId(id)
                        .setAddr(
                                id.equals(self.nodeId())
                                        ? self.addresses().advertise().toString()
                                        : view.nodes()
                                                .get(id)
                                                .map(node ->
                                                        node.getManagerStatus().getAddr())
                                                .orElse(""))
                        .build())
                .filter(peer -> !peer.getAddr().isEmpty())
                .toList();
    }

    /** A manager that is absent for longer than the lifetime of a certificate cannot form a swarm anymore. */
    private static List<Peer> formerManagers(View view, Cluster cluster, Generation generation) {
        Duration lifetime = Times.duration(cluster.getSpec().getCaConfig().getNodeCertExpiry());
        if (Instant.now().isAfter(Instant.ofEpochMilli(generation.forcedAt()).plus(lifetime))) {
            return List.of();
        }
        return cluster.getFormerManagersList().stream()
                .filter(peer -> view.nodes()
                        .get(peer.getNodeId())
                        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
                        .isEmpty())
                .toList();
    }

    private synchronized SignedGeneration sign(RootCA root, ByteString status) {
        if (!lastSigned.getStatus().equals(status) || !lastSigner.equals(root)) {
            lastSigned = SignedGeneration.newBuilder()
                    .setStatus(status)
                    .setSignature(ByteString.copyFrom(RootSignatures.sign(root, status.toByteArray())))
                    .build();
            lastSigner = root;
        }
        return lastSigned;
    }

    /** Returns whether a manager of this swarm has signed the report. */
    boolean isValid(SignedGeneration signed) {
        return Optional.ofNullable(services.store())
                .flatMap(store -> store.view().cluster())
                .filter(cluster -> RootSignatures.isValid(
                        cluster.getRootCa(),
                        signed.getStatus().toByteArray(),
                        signed.getSignature().toByteArray()))
                .isPresent();
    }

    /** Does not check the signature. */
    static GenerationReport parse(SignedGeneration signed) {
        try {
            GenerationStatus status = GenerationStatus.parseFrom(signed.getStatus());
            return new GenerationReport(
                    Generation.parse(status.getGeneration()),
                    toManagers(status.getManagersList()),
                    toManagers(status.getFormerManagersList()),
                    signed);
        } catch (InvalidProtocolBufferException e) {
            throw SkepException.user("INVALID_ARGUMENT", "cannot read a manager's generation: " + e.getMessage(), "");
        }
    }

    private static List<Manager> toManagers(List<Peer> peers) {
        return peers.stream()
                .map(peer -> new Manager(peer.getNodeId(), Endpoint.parse(peer.getAddr(), Endpoint.MANAGER_PORT)))
                .toList();
    }
}
