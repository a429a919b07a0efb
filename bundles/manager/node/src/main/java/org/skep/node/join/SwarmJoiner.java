package org.skep.node.join;

import com.google.protobuf.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.skep.backup.file.Backup;
import org.skep.control.SwarmLifecycle.Addresses;
import org.skep.control.SwarmLifecycle.Admission;
import org.skep.control.SwarmLifecycle.Creation;
import org.skep.control.SwarmLifecycle.Joined;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.node.address.AddressResolver;
import org.skep.node.address.ManagerPortCheck;
import org.skep.node.lifecycle.LocalRoleController;
import org.skep.node.lifecycle.ManagerServices;
import org.skep.node.lifecycle.NodeLifecycle;
import org.skep.node.lifecycle.NodeTimeouts;
import org.skep.node.state.AddressConfig;
import org.skep.node.state.NodeRecord;
import org.skep.pki.NodeKeys;
import org.skep.pki.UnlockKey;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.Ids;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Times;
import org.skep.store.Capacity;
import org.skep.store.Consensus;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Initializes, restores or joins a swarm. A failed attempt leaves no state behind.
 *
 * @param hostname the host name of this node
 */
public record SwarmJoiner(
        NodeLifecycle lifecycle,
        AddressResolver addressResolver,
        ManagerPortCheck portCheck,
        ManagerStarter starter,
        ManagerServices services,
        LocalRoleController roleController,
        String hostname,
        NodeTimeouts timeouts) {

    private static final Logger LOG = LoggerFactory.getLogger(SwarmJoiner.class);

    /** Limits each transaction, so that replicating it to a manager that joins soon does not delay Raft heartbeats. */
    private static final int MAX_BATCH_BYTES = 512 << 10;

    public String init(Creation initOptions) throws InterruptedException {
        lifecycle.checkNotMember();
        SwarmInitValidator.check(initOptions);
        return initialize(Ids.random(), initOptions.addresses(), newRecord -> createSwarm(newRecord, initOptions));
    }

    public String restore(Backup backup, Addresses requested) throws InterruptedException {
        return initialize(backup.cluster().getId(), requested, newRecord -> restoreObjects(newRecord, backup));
    }

    /** Creates the swarm, with this node as its first manager. */
    @FunctionalInterface
    private interface SwarmInitializer {
        void run(NodeRecord newRecord) throws InterruptedException;
    }

    private String initialize(String clusterId, Addresses requested, SwarmInitializer initializer)
            throws InterruptedException {
        String nodeId = Ids.random();
        lifecycle.checkNotMember();
        lifecycle.membershipLock().lockInterruptibly();
        try {
            lifecycle.checkNotInSwarm();
            AddressConfig config = addressResolver.choose(requested, Optional.empty());
            portCheck.check(addressResolver.resolve(config).listen());
            NodeRecord newRecord = NodeRecord.creating(nodeId, clusterId, config);
            runWithRollback(newRecord, () -> {
                initializer.run(newRecord);
                lifecycle.state().write(newRecord.asMember(nodeId, clusterId));
            });
            lifecycle.conditions().activateWorker();
        } finally {
            lifecycle.membershipLock().unlock();
        }
        awaitReady(nodeId);
        return nodeId;
    }

    /** A step that makes this node a member of a swarm. */
    @FunctionalInterface
    private interface JoinStep {
        void run() throws InterruptedException;
    }

    private void runWithRollback(NodeRecord newRecord, JoinStep step) throws InterruptedException {
        roleController.reset();
        lifecycle.state().write(newRecord);
        try {
            step.run();
        } catch (InterruptedException | RuntimeException | Error cause) {
            rollBack(cause);
            throw cause;
        }
    }

    private void rollBack(Throwable cause) {
        try {
            lifecycle.discardIncompleteState();
        } catch (RuntimeException e) {
            cause.addSuppressed(e);
        }
    }

    private void createSwarm(NodeRecord newRecord, Creation initOptions) throws InterruptedException {
        Optional<UnlockKey> unlockKey = initOptions.spec().getEncryptionConfig().getAutoLockManagers()
                ? Optional.of(UnlockKey.random())
                : Optional.empty();
        Duration expiry = Times.duration(
                ClusterDefaults.fill(initOptions.spec()).getCaConfig().getNodeCertExpiry());
        NodeKeys.Founded initialKeys = lifecycle
                .keys()
                .create(newRecord.nodeId(), newRecord.clusterId(), expiry, unlockKey.map(UnlockKey::bytes));
        writeInitialObjects(
                newRecord, new InitialClusterState(newRecord, hostname, initOptions, initialKeys, unlockKey).objects());
    }

    private void restoreObjects(NodeRecord newRecord, Backup backup) throws InterruptedException {
        backup.objects().capacity().checkManager(Capacity.Manager.local("this node"));
        // Issue this node's certificate from the backup's root CA, so that existing workers still trust the swarm.
        Cluster cluster = backup.cluster();
        NodeKeys.Founded initialKeys = lifecycle
                .keys()
                .createUnder(
                        cluster.getRootCa(),
                        newRecord.nodeId(),
                        newRecord.clusterId(),
                        Times.duration(cluster.getSpec().getCaConfig().getNodeCertExpiry()),
                        UnlockKey.of(cluster).map(UnlockKey::bytes));
        lifecycle.setRestoring(true);
        try {
            writeInitialObjects(
                    newRecord,
                    new RestoredClusterState(newRecord, hostname, backup, initialKeys.certificate()).objects());
        } finally {
            lifecycle.setRestoring(false);
        }
    }

    /**
     * Writes the objects once this node is the leader. Splitting the write into batches is safe: the node is not
     * recorded as a member yet, so after a crash all batches are discarded.
     */
    private void writeInitialObjects(NodeRecord newRecord, List<Message> objects) throws InterruptedException {
        lifecycle.registerMembership(newRecord);
        starter.start().ifPresent(line -> {
            throw startFailed(line, "");
        });
        lifecycle.syncLeadership();
        int end = 0;
        while (end < objects.size()) {
            int start = end;
            for (int bytes = 0; end < objects.size() && bytes < MAX_BATCH_BYTES; end++) {
                bytes += objects.get(end).getSerializedSize();
            }
            List<Message> batch = objects.subList(start, end);
            services.updateAsLeader(timeouts.leadership(), tx -> {
                // The cluster object is in the last batch. If it exists, an earlier attempt has written all objects.
                if (tx.cluster().isEmpty()) {
                    batch.forEach(tx::create);
                }
            });
        }
    }

    /** Waits for the node to become ready. After a timeout, the node is still a member. */
    private void awaitReady(String nodeId) throws InterruptedException {
        Store store = services.store();
        if (store == null) {
            return;
        }
        CountDownLatch ready = new CountDownLatch(1);
        try (Store.Watch watch = store.watch(
                EnumSet.of(Kind.NODE),
                changes -> changes.view()
                        .nodes()
                        .get(nodeId)
                        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
                        .ifPresent(node -> ready.countDown()))) {
            if (!ready.await(timeouts.ready().toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("This node has joined the swarm but is not ready for tasks yet");
            }
        }
    }

    public Joined join(Admission joinOptions) throws InterruptedException {
        long deadline = System.nanoTime()
                + joinOptions.timeout().orElse(timeouts.join()).toNanos();
        NodeIdentity identity;
        lifecycle.checkNotMember();
        lifecycle.membershipLock().lockInterruptibly();
        try {
            lifecycle.checkNotInSwarm();
            AddressConfig config = addressResolver.choose(joinOptions.addresses(), Optional.of(joinOptions.manager()));
            NodeRecord newRecord = NodeRecord.joining(config, new KnownManagers.Manager("", joinOptions.manager()));
            runWithRollback(newRecord, () -> {
                NodeIdentity issued = requestCertificate(
                        joinOptions,
                        checkManagerPorts(addressResolver.resolve(config).listen()));
                lifecycle.state().write(newRecord.asMember(issued.nodeId(), issued.clusterId()));
            });
            lifecycle.registerMembership(lifecycle.requireMember());
            identity = lifecycle.keys().identity().orElseThrow();
            if (identity.manager()) {
                startJoinedManager(identity.nodeId());
            }
            lifecycle.activateRoles(identity);
        } finally {
            lifecycle.membershipLock().unlock();
        }
        boolean isManager = identity.manager();
        boolean ready = services.await(() -> roleController.hasUpdate() && (!isManager || isVoter()), deadline);
        return new Joined(identity.nodeId(), isManager, !ready);
    }

    /** After a failure, this node is outside the swarm again, but the swarm still lists the node. */
    private void startJoinedManager(String nodeId) {
        starter.start().ifPresent(line -> {
            SkepException failure = startFailed(
                    line, "; on a manager, remove this attempt with \"node demote " + nodeId + "\" and \"node rm\"");
            try {
                lifecycle.state().markLeaving();
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
            rollBack(failure);
            throw failure;
        });
    }

    private static SkepException startFailed(String line, String furtherHint) {
        return SkepException.resource(
                "MANAGER_START_FAILED",
                line,
                "if the port is in use, choose another with --listen-addr ADDRESS:PORT" + furtherHint,
                null);
    }

    /**
     * Requests a certificate from the manager. Only the manager can determine the token's role, and only managers need
     * the manager ports. If the ports are unusable, this node therefore asks to join only as a worker. A manager token
     * is then rejected before the node is added, and the port error is thrown.
     */
    private NodeIdentity requestCertificate(Admission joinOptions, Optional<SkepException> portError)
            throws InterruptedException {
        try {
            return lifecycle
                    .keys()
                    .join(
                            List.of(joinOptions.manager()),
                            joinOptions.token(),
                            joinOptions.availability(),
                            portError.isPresent());
        } catch (SkepException e) {
            throw e.code().equals(NodeKeys.WORKER_ONLY) ? portError.orElse(e) : e;
        }
    }

    /** Returns the error that prevents this node from listening as a manager, if any. */
    private Optional<SkepException> checkManagerPorts(Endpoint listen) {
        try {
            portCheck.check(listen);
            return Optional.empty();
        } catch (SkepException e) {
            return Optional.of(e);
        }
    }

    private boolean isVoter() {
        return services.consensus().filter(Consensus.Status::voter).isPresent();
    }
}
