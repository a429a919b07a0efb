package org.skep.simulation.manager;

import java.time.Instant;
import java.util.function.Consumer;
import org.skep.backup.file.Backup;
import org.skep.control.server.volume.BackupTargets;
import org.skep.daemon.Endpoint;
import org.skep.node.join.RestoredClusterState;
import org.skep.node.lifecycle.ForcedClusterState;
import org.skep.node.state.AddressConfig;
import org.skep.node.state.NodeRecord;
import org.skep.protocol.Certificate;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Secret;
import org.skep.protocol.Volume;
import org.skep.protocol.access.UserRole;
import org.skep.rules.IngressNetwork;
import org.skep.store.Transaction;
import org.skep.store.View;

/** The states with which a {@link SimulatedManager} can begin. */
public final class InitialState {
    private static final NodeRecord MANAGER = NodeRecord.creating(
            "manager", "cluster", new AddressConfig("", new Endpoint("127.0.0.1", 2377), "", "", false));

    private InitialState() {}

    /** Creates a swarm with two users and the backup target {@code offsite}. */
    public static void create(Transaction tx) {
        Cluster.Builder cluster = Cluster.newBuilder()
                .setId(SimulatedManager.MEMBERSHIP.clusterId())
                .setSpec(ClusterDefaults.fill(ClusterSpec.getDefaultInstance()))
                .setFeatureLevel(FeatureLevel.KNOWN);
        cluster.getAccessBuilder()
                .addUsersBuilder()
                .setId("1")
                .setName(Clients.ADMIN.user())
                .setRole(UserRole.USER_ROLE_ADMIN);
        cluster.getAccessBuilder()
                .addLimitedUsersBuilder()
                .setId("2")
                .setName(Clients.LIMITED.user())
                .setRole(UserRole.USER_ROLE_OPERATOR)
                .addStacks("app");
        tx.create(cluster.build());
        tx.create(IngressNetwork.create());
        Secret.Builder target = Secret.newBuilder().setId("target").setInternal(true);
        target.getSpecBuilder().getAnnotationsBuilder().setName(BackupTargets.secretName("offsite"));
        tx.create(target.build());
    }

    /** Returns the state after {@code swarm restore}, without the manager's own node. */
    public static Consumer<Transaction> restored(View backup, Instant now) {
        return tx -> new RestoredClusterState(
                        MANAGER, "manager", new Backup(now, "manager", "", backup), Certificate.getDefaultInstance())
                .objects().stream().skip(1).forEach(tx::create);
    }

    /** Returns the state after a new cluster was forced on a manager that has missed all later changes. */
    public static Consumer<Transaction> forced(View earlier) {
        return restored(earlier, Instant.EPOCH).andThen(tx -> {
            for (Volume volume : earlier.volumes().all()) {
                tx.update(volume.toBuilder()
                        .setMeta(tx.volumes().get(volume.getId()).orElseThrow().getMeta())
                        .build());
            }
            new ForcedClusterState(MANAGER).apply(tx);
        });
    }
}
