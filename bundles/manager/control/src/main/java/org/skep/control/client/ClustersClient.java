package org.skep.control.client;

import java.util.List;
import java.util.Optional;
import org.skep.control.Clusters;
import org.skep.control.LeaderStub;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.NodeRole;
import org.skep.protocol.Version;
import org.skep.protocol.control.GetClusterRequest;
import org.skep.protocol.control.JoinTokenRequest;
import org.skep.protocol.control.Managers;
import org.skep.protocol.control.ManagersRequest;
import org.skep.protocol.control.MoveList;
import org.skep.protocol.control.RebalanceRequest;
import org.skep.protocol.control.RootCertificateRequest;
import org.skep.protocol.control.RotateRootRequest;
import org.skep.protocol.control.RotationRequest;
import org.skep.protocol.control.UnlockKeyRequest;
import org.skep.protocol.control.UpdateClusterRequest;
import org.skep.protocol.placement.Rebalancer;

/** Implements {@link Clusters} with calls to the leader. */
record ClustersClient(LeaderStub api) implements Clusters {

    @Override
    public Cluster get() {
        return api.call(leader -> leader.getCluster(GetClusterRequest.getDefaultInstance()));
    }

    @Override
    public Cluster update(long version, ClusterSpec spec) {
        return api.call(leader -> leader.updateCluster(UpdateClusterRequest.newBuilder()
                .setVersion(Version.newBuilder().setIndex(version))
                .setSpec(spec)
                .build()));
    }

    @Override
    public Invitation joinToken(NodeRole role, boolean rotate) {
        org.skep.protocol.control.Invitation response = api.call(leader -> leader.getJoinToken(
                JoinTokenRequest.newBuilder().setRole(role).setRotate(rotate).build()));
        return new Invitation(response.getToken(), response.getManagersList());
    }

    @Override
    public String unlockKey(boolean rotate) {
        return api.call(leader -> leader.getUnlockKey(
                        UnlockKeyRequest.newBuilder().setRotate(rotate).build()))
                .getKey();
    }

    @Override
    public String rootCertificate() {
        return api.call(leader -> leader.getRootCertificate(RootCertificateRequest.getDefaultInstance()))
                .getPem();
    }

    @Override
    public void updateAndRotateRoot(long version, ClusterSpec spec, Optional<Signer> signer, long forceRotateCounter) {
        api.call(leader -> leader.updateCluster(UpdateClusterRequest.newBuilder()
                .setVersion(Version.newBuilder().setIndex(version))
                .setSpec(spec)
                .setRotateRoot(rotateRootRequest(signer, forceRotateCounter))
                .build()));
    }

    @Override
    public void rotateRoot(Optional<Signer> signer, long forceRotateCounter) {
        api.call(leader -> leader.rotateRoot(rotateRootRequest(signer, forceRotateCounter)));
    }

    private static RotateRootRequest rotateRootRequest(Optional<Signer> signer, long forceRotateCounter) {
        RotateRootRequest.Builder request = RotateRootRequest.newBuilder().setForceRotate(forceRotateCounter);
        signer.ifPresent(provided -> request.getSignerBuilder()
                .setCertificate(provided.certificate())
                .setKey(provided.key()));
        return request.build();
    }

    @Override
    public Rotation rotation() {
        org.skep.protocol.control.Rotation response =
                api.call(leader -> leader.getRotation(RotationRequest.getDefaultInstance()));
        return new Rotation(response.getUnderWay(), response.getRotatedNodes(), response.getNodes());
    }

    @Override
    public List<Rebalancer.Move> rebalance(boolean dryRun, int maxParallel) {
        RebalanceRequest request = RebalanceRequest.newBuilder()
                .setDryRun(dryRun)
                .setMaxParallel(maxParallel)
                .build();
        return api.list(leader -> leader.rebalance(request), MoveList::getMovesList).stream()
                .map(move -> new Rebalancer.Move(move.getTask(), move.getFromNode(), move.getToNode()))
                .toList();
    }

    @Override
    public ManagersStatus managers() {
        Managers response = api.call(leader -> leader.getManagers(ManagersRequest.getDefaultInstance()));
        return new ManagersStatus(
                response.getAnsweredBy(),
                response.getLeader(),
                response.getTerm(),
                response.getCommitIndex(),
                response.getAppliedIndex(),
                response.getLostQuorum(),
                response.getMayFail(),
                response.getManagersList().stream().map(ClustersClient::manager).toList(),
                response.hasCapacity() ? Optional.of(response.getCapacity()) : Optional.empty());
    }

    private static Manager manager(org.skep.protocol.control.Manager message) {
        return new Manager(
                message.getNodeId(),
                message.getHostname(),
                message.getAddress(),
                message.getVoter(),
                message.getLeader(),
                message.getReachable(),
                message.getLag());
    }
}
