package org.skep.control.server.cluster;

import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.support.ControlErrors;
import org.skep.pki.JoinToken;
import org.skep.pki.RootRotation;
import org.skep.pki.UnlockKey;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.JoinTokens;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.RootCA;
import org.skep.protocol.TrustedRoots;
import org.skep.protocol.control.CapacityUsage;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.Invitation;
import org.skep.protocol.control.Manager;
import org.skep.protocol.control.Managers;
import org.skep.protocol.control.RootCertificate;
import org.skep.protocol.control.RotateRootRequest;
import org.skep.protocol.control.Rotation;
import org.skep.protocol.control.Signer;
import org.skep.store.Capacity;
import org.skep.store.Consensus;
import org.skep.store.Quorum;
import org.skep.store.View;

/** Serves the Control API calls for swarm settings, join tokens, the unlock key, the root CA and manager status. */
@Component
public final class ClusterOperations implements ControlMethods {

    private final ManagerStore store;
    private final Clock clock;

    @Activate
    public ClusterOperations(@Reference ManagerStore store) {
        this(store, Clock.systemUTC());
    }

    ClusterOperations(ManagerStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(ControlGrpc.getGetClusterMethod(), call -> get());
        api.addUnary(
                ControlGrpc.getUpdateClusterMethod(),
                call -> update(
                        call.getVersion().getIndex(),
                        call.getSpec(),
                        cluster -> call.hasRotateRoot() ? withRootRotation(cluster, call.getRotateRoot()) : cluster));
        api.addUnary(ControlGrpc.getGetJoinTokenMethod(), call -> joinToken(call.getRole(), call.getRotate()));
        api.addUnary(
                ControlGrpc.getGetUnlockKeyMethod(),
                call -> org.skep.protocol.control.UnlockKey.newBuilder()
                        .setKey(unlockKey(call.getRotate()))
                        .build());
        api.addUnary(
                ControlGrpc.getGetRootCertificateMethod(),
                call -> RootCertificate.newBuilder().setPem(rootCertificate()).build());
        api.addAction(ControlGrpc.getRotateRootMethod(), this::rotateRoot);
        api.addUnary(ControlGrpc.getGetRotationMethod(), call -> rotation());
        api.addUnary(ControlGrpc.getGetManagersMethod(), call -> managers());
    }

    public Cluster get() {
        return ClusterRedactor.redact(cluster(store.view()));
    }

    public Cluster update(long version, ClusterSpec spec) {
        return update(version, spec, UnaryOperator.identity());
    }

    private Cluster update(long version, ClusterSpec spec, UnaryOperator<Cluster> andThen) {
        change(cluster -> {
            if (cluster.getMeta().getVersion().getIndex() != version) {
                throw ControlErrors.outOfSequence(
                        "cluster", cluster.getSpec().getAnnotations().getName());
            }
            if (spec.getEncryptIngress() && !cluster.getSpec().getEncryptIngress()) {
                ClusterSpecUpdater.checkCanEncrypt(store.localView().nodes().all());
            }
            return andThen.apply(ClusterSpecUpdater.apply(cluster, spec));
        });
        return ClusterRedactor.redact(cluster(store.localView()));
    }

    public Invitation joinToken(NodeRole role, boolean rotate) {
        if (role == NodeRole.UNRECOGNIZED) {
            throw SkepException.user("INVALID_ROLE", "unknown role", "worker or manager");
        }
        View view;
        if (rotate) {
            change(cluster -> withNewJoinToken(cluster, role));
            view = store.localView();
        } else {
            view = store.view();
        }
        JoinTokens tokens = cluster(view).getRootCa().getJoinTokens();
        String token = role == NodeRole.NODE_ROLE_MANAGER ? tokens.getManager() : tokens.getWorker();
        return Invitation.newBuilder()
                .setToken(token)
                .addAllManagers(managerAddresses(view))
                .build();
    }

    private static Cluster withNewJoinToken(Cluster cluster, NodeRole role) {
        String newToken =
                JoinToken.create(cluster.getRootCa().getCaCert().toByteArray()).text();
        Cluster.Builder changed = cluster.toBuilder();
        JoinTokens.Builder tokens = changed.getRootCaBuilder().getJoinTokensBuilder();
        if (role == NodeRole.NODE_ROLE_MANAGER) {
            tokens.setManager(newToken);
        } else {
            tokens.setWorker(newToken);
        }
        return changed.build();
    }

    /** Returns the addresses of the voting managers: the leader first, then the reachable managers, then the others. */
    private List<String> managerAddresses(View view) {
        return store.consensus()
                .map(consensus -> members(view, consensus.status()).stream()
                        .filter(Manager::getVoter)
                        .sorted(Comparator.comparing((Manager manager) -> !manager.getLeader())
                                .thenComparing(manager -> !manager.getReachable()))
                        .map(Manager::getAddress))
                .orElseGet(() -> view.nodes().all().stream()
                        .map(node -> node.getManagerStatus().getAddr()))
                .filter(address -> !address.isEmpty())
                .toList();
    }

    public String unlockKey(boolean rotate) {
        View view;
        if (rotate) {
            change(ClusterOperations::withNewUnlockKey);
            view = store.localView();
        } else {
            view = store.view();
        }
        return UnlockKey.of(cluster(view)).map(UnlockKey::text).orElseThrow(ClusterOperations::notAutolocked);
    }

    private static Cluster withNewUnlockKey(Cluster cluster) {
        if (UnlockKey.of(cluster).isEmpty()) {
            throw notAutolocked();
        }
        return cluster.toBuilder()
                .clearUnlockKeys()
                .addAllUnlockKeys(UnlockKey.replaced(cluster.getUnlockKeysList(), Optional.of(UnlockKey.random())))
                .build();
    }

    private static SkepException notAutolocked() {
        return SkepException.state(
                "NOT_AUTOLOCKED", "no unlock key is set", "\"swarm update --autolock=true\" sets one");
    }

    public String rootCertificate() {
        RootCA root = cluster(store.view()).getRootCa();
        return TrustedRoots.of(root).toString(StandardCharsets.US_ASCII);
    }

    public void rotateRoot(RotateRootRequest request) {
        change(cluster -> withRootRotation(cluster, request));
    }

    private Cluster withRootRotation(Cluster cluster, RotateRootRequest request) {
        Cluster.Builder changed = cluster.toBuilder().setRootCa(rotated(cluster.getRootCa(), request));
        if (request.getForceRotate() != 0) {
            changed.getSpecBuilder().getCaConfigBuilder().setForceRotate(request.getForceRotate());
        }
        return changed.build();
    }

    private RootCA rotated(RootCA root, RotateRootRequest request) {
        Signer provided = request.getSigner();
        return request.hasSigner()
                ? RootRotation.begin(root, provided.getCertificate(), provided.getKey(), clock.instant())
                : RootRotation.begin(root, clock.instant());
    }

    public Rotation rotation() {
        View view = store.view();
        RootCA root = cluster(view).getRootCa();
        List<Node> nodes = List.copyOf(view.nodes().all());
        int rotated = (int)
                nodes.stream().filter(node -> RootRotation.isDone(root, node)).count();
        return Rotation.newBuilder()
                .setUnderWay(root.hasRootRotation())
                .setRotatedNodes(rotated)
                .setNodes(nodes.size())
                .build();
    }

    public Managers managers() {
        View view = store.localView();
        Consensus.Status status = status();
        List<Manager> managers = members(view, status);
        Quorum quorum = Quorum.of(status);
        return Managers.newBuilder()
                .setAnsweredBy(status.self())
                .setLeader(status.leader().orElse(""))
                .setTerm(status.term())
                .setCommitIndex(status.commitIndex())
                .setAppliedIndex(status.appliedIndex())
                .setLostQuorum(!quorum.holds())
                .setMayFail(quorum.mayFail())
                .addAllManagers(managers)
                .setCapacity(usage(view.capacity()))
                .build();
    }

    private static CapacityUsage usage(Capacity capacity) {
        return CapacityUsage.newBuilder()
                .setUsedBytes(capacity.used())
                .setLimitBytes(capacity.limit())
                .putAllManagerBytes(capacity.managers().stream()
                        .collect(Collectors.toMap(Capacity.Manager::name, Capacity.Manager::capacity, Math::min)))
                .build();
    }

    private Consensus.Status status() {
        return store.consensus()
                .map(Consensus::status)
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NO_LEADER, "Raft has not started on this manager yet", "try again in a moment"));
    }

    private static List<Manager> members(View view, Consensus.Status status) {
        String leader = status.leader().orElse("");
        return status.members().stream()
                .map(member -> manager(member, view.nodes().get(member.nodeId()), leader, status))
                .sorted(Comparator.comparing(Manager::getHostname).thenComparing(Manager::getNodeId))
                .toList();
    }

    /**
     * Builds the status of one manager. Every manager can compute its own lag, but only the leader has the replication
     * progress of the other managers.
     */
    private static Manager manager(
            Consensus.Member member, Optional<Node> node, String leader, Consensus.Status status) {
        boolean self = member.nodeId().equals(status.self());
        // A lag of -1 means unknown.
        long lag = -1;
        if (self) {
            lag = Math.max(0, status.commitIndex() - status.appliedIndex());
        } else if (status.leads() && (member.reachable() || member.matchIndex() > 0)) {
            lag = Math.max(0, status.commitIndex() - member.matchIndex());
        }
        return Manager.newBuilder()
                .setNodeId(member.nodeId())
                .setHostname(
                        node.map(known -> known.getDescription().getHostname()).orElse(""))
                .setAddress(
                        node.map(known -> known.getManagerStatus().getAddr()).orElse(""))
                .setVoter(member.voter())
                .setLeader(member.nodeId().equals(leader))
                .setReachable(self || member.reachable())
                .setLag(lag)
                .build();
    }

    private void change(UnaryOperator<Cluster> change) {
        store.update(tx -> {
            tx.update(change.apply(cluster(tx)));
            return null;
        });
    }

    public static Cluster cluster(View view) {
        return view.cluster()
                .orElseThrow(
                        () -> SkepException.state(ErrorCodes.NO_LEADER, "the swarm is still starting", "try again"));
    }
}
