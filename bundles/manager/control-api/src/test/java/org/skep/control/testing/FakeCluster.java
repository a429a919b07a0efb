package org.skep.control.testing;

import com.google.protobuf.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.control.Clusters;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.NodeRole;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.Invitation;
import org.skep.protocol.control.Managers;
import org.skep.protocol.control.Move;
import org.skep.protocol.control.MoveList;
import org.skep.protocol.control.RootCertificate;
import org.skep.protocol.control.Rotation;
import org.skep.protocol.control.UnlockKey;

/** A fake cluster whose tokens and keys contain their rotation count. */
public final class FakeCluster {

    public Cluster cluster = cluster();
    public Managers status = Managers.getDefaultInstance();
    public List<String> managers = List.of("10.0.0.1:2377", "10.0.0.2:2377");
    public Optional<Clusters.Signer> signer;
    public final Deque<Rotation> rotations = new ArrayDeque<>();
    public List<Move> moves = List.of();
    public Runnable whenRebalanced = () -> {};

    /** The parallelism of the last rebalance; 0 for a dry run or if there was none. */
    public int rebalanced;

    private int rotated;

    private static Cluster cluster() {
        Cluster.Builder cluster = Cluster.newBuilder()
                .setId("cluster1")
                .setMeta(Fakes.meta(5, 3600))
                .addDefaultAddressPool("10.0.0.0/8")
                .setSubnetSize(24);
        ClusterSpec.Builder spec = cluster.getSpecBuilder();
        spec.getOrchestrationBuilder().setTaskHistoryRetentionLimit(5);
        spec.getRaftBuilder().setSnapshotInterval(10_000).setHeartbeatTick(1).setElectionTick(10);
        spec.getDispatcherBuilder().setHeartbeatPeriod(Duration.newBuilder().setSeconds(5));
        spec.getCaConfigBuilder().setNodeCertExpiry(Duration.newBuilder().setSeconds(2160 * 3600L));
        return cluster.build();
    }

    FakeCluster(FakeLeader leader, FakeUpgrades upgrades) {
        leader.on(
                ControlGrpc.getGetClusterMethod(),
                request -> cluster.toBuilder().setUpgrade(upgrades.upgrade).build());
        leader.on(ControlGrpc.getUpdateClusterMethod(), request -> {
            cluster = cluster.toBuilder().setSpec(request.getSpec()).build();
            return cluster;
        });
        leader.on(ControlGrpc.getGetJoinTokenMethod(), request -> {
            rotated += request.getRotate() ? 1 : 0;
            String secret = request.getRole() == NodeRole.NODE_ROLE_MANAGER ? "m" : "w";
            return Invitation.newBuilder()
                    .setToken("SWMTKN-1-digest-" + secret + rotated)
                    .addAllManagers(managers)
                    .build();
        });
        leader.on(ControlGrpc.getGetUnlockKeyMethod(), request -> {
            if (!cluster.getSpec().getEncryptionConfig().getAutoLockManagers()) {
                throw SkepException.state("NOT_AUTOLOCKED", "no unlock key is set", "");
            }
            rotated += request.getRotate() ? 1 : 0;
            return UnlockKey.newBuilder().setKey("SWMKEY-1-" + rotated).build();
        });
        leader.on(
                ControlGrpc.getGetRootCertificateMethod(),
                request ->
                        RootCertificate.newBuilder().setPem(rootCertificate()).build());
        leader.onChange(
                ControlGrpc.getRotateRootMethod(),
                request -> signer = request.hasSigner()
                        ? Optional.of(new Clusters.Signer(
                                request.getSigner().getCertificate(),
                                request.getSigner().getKey()))
                        : Optional.empty());
        leader.on(
                ControlGrpc.getGetRotationMethod(),
                request -> rotations.isEmpty()
                        ? Rotation.newBuilder().setRotatedNodes(3).setNodes(3).build()
                        : rotations.remove());
        leader.on(ControlGrpc.getRebalanceMethod(), request -> {
            rebalanced = request.getDryRun() ? 0 : request.getMaxParallel();
            whenRebalanced.run();
            return MoveList.newBuilder().addAllMoves(moves).build();
        });
        leader.on(ControlGrpc.getGetManagersMethod(), request -> status);
    }

    public String rootCertificate() {
        return "-----BEGIN CERTIFICATE-----\nroot" + (signer == null ? 1 : 2) + "\n-----END CERTIFICATE-----\n";
    }
}
