package org.skep.control;

import java.util.List;
import java.util.Optional;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.NodeRole;
import org.skep.protocol.Version;
import org.skep.protocol.control.GetClusterRequest;
import org.skep.protocol.control.JoinTokenRequest;
import org.skep.protocol.control.Managers;
import org.skep.protocol.control.ManagersRequest;
import org.skep.protocol.control.RotateRootRequest;
import org.skep.protocol.control.UnlockKeyRequest;
import org.skep.protocol.control.UpdateClusterRequest;

/** Reads and changes swarm-wide settings: join tokens, the unlock key, the root CA and the managers. */
public record Clusters(LeaderStub api) {

    /** Returns the cluster object without its keys and tokens. */
    public Cluster get() {
        return api.call(leader -> leader.getCluster(GetClusterRequest.getDefaultInstance()));
    }

    /**
     * Updates the cluster specification. Enabling autolock creates an unlock key; disabling autolock removes the key.
     *
     * @param version the cluster version that {@code spec} was derived from
     * @param spec derived from the result of {@link #get}; the omitted secrets are kept
     * @return the cluster without its keys and tokens
     */
    public Cluster update(long version, ClusterSpec spec) {
        return api.call(leader -> leader.updateCluster(UpdateClusterRequest.newBuilder()
                .setVersion(Version.newBuilder().setIndex(version))
                .setSpec(spec)
                .build()));
    }

    /** Returns the join token for a role and the addresses of the managers. */
    public Invitation joinToken(NodeRole role, boolean rotate) {
        org.skep.protocol.control.Invitation response = api.call(leader -> leader.getJoinToken(
                JoinTokenRequest.newBuilder().setRole(role).setRotate(rotate).build()));
        return new Invitation(response.getToken(), response.getManagersList());
    }

    /**
     * Returns the key that unlocks a locked manager.
     *
     * @throws org.skep.api.SkepException {@code NOT_AUTOLOCKED} if autolock is disabled
     */
    public String unlockKey(boolean rotate) {
        return api.call(leader -> leader.getUnlockKey(
                        UnlockKeyRequest.newBuilder().setRotate(rotate).build()))
                .getKey();
    }

    /** Performs {@link #update} and {@link #rotateRoot} in one transaction. */
    public void updateAndRotateRoot(long version, ClusterSpec spec, Optional<Signer> signer, long forceRotateCounter) {
        api.call(leader -> leader.updateCluster(UpdateClusterRequest.newBuilder()
                .setVersion(Version.newBuilder().setIndex(version))
                .setSpec(spec)
                .setRotateRoot(rotateRootRequest(signer, forceRotateCounter))
                .build()));
    }

    /**
     * Starts a root CA rotation.
     *
     * @param signer the new certificate and key; empty to generate both
     * @param forceRotateCounter Docker's {@code ForceRotate} counter; 0 to keep the current value
     */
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

    /**
     * Returns the Raft status of the managers. Without a leader, this manager reports its own view.
     *
     * @throws org.skep.api.SkepException {@code NOT_A_MANAGER}
     */
    public Managers managers() {
        return api.call(leader -> leader.getManagers(ManagersRequest.getDefaultInstance()));
    }

    /**
     * The information that a node needs to join: a join token and the addresses of the managers.
     *
     * @param token a secret; show the token only to the requesting user
     * @param managers the addresses of the managers, the leader first
     */
    public record Invitation(String token, List<String> managers) {
        @Override
        public String toString() {
            return "Invitation[" + managers + "]";
        }
    }

    /** A CA's certificate and private key, as PEM. */
    public record Signer(String certificate, String key) {
        @Override
        public String toString() {
            return "Signer[]";
        }
    }
}
