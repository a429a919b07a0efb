package org.skep.node.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.osgi.framework.BundleContext;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.ManagerStart;
import org.skep.node.address.AddressResolver;
import org.skep.node.state.AddressConfig;
import org.skep.node.state.NodeRecord;
import org.skep.node.state.NodeState;
import org.skep.node.state.PersistentManagerList;
import org.skep.pki.NodeKeys;
import org.skep.store.Proposer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops this node's roles, according to the node's {@link NodeRecord} and certificate.
 *
 * <p>The leader components start and stop on a dedicated thread. Using the thread that binds an OSGi service could
 * deadlock, because the components may wait for that thread.
 */
public final class NodeLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLifecycle.class);

    private static final String LOST_ADDRESS_HINT =
            "Restore the address, or advertise a new one: on a single manager with 'swarm"
                    + " init --force-new-cluster --advertise-addr ADDRESS', on any other node by leaving and joining again";

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final NodeState state;
    private final NodeKeys keys;
    private final AddressResolver addressResolver;
    private final ManagerServices services;
    private final PersistentManagerList knownManagers;
    private final RoleConditions conditions;
    private final ForceNewCluster forceNewClusterOperation;
    private final RootExpiryMonitor rootExpiry;
    private final ScheduledExecutorService executor;
    private final ReentrantLock membershipLock = new ReentrantLock();

    /** Empty unless the host has lost its advertise address. */
    private volatile String lostAddressWarning = "";

    /** Keeps the leader components stopped during a restore, because they must see all restored objects. */
    private volatile boolean restoring;

    /** The scheduled retry of {@link #syncLeadership}. Confined to the executor's thread. */
    private Future<?> leadershipRetry;

    private volatile boolean locked;
    private volatile boolean closed;

    /** @param pollInterval the interval between checks of the host's addresses */
    public NodeLifecycle(
            BundleContext context,
            NodeState state,
            NodeKeys keys,
            AddressResolver addressResolver,
            ManagerServices services,
            LocalRoleController roleController,
            Duration pollInterval) {
        this.state = state;
        this.keys = keys;
        this.addressResolver = addressResolver;
        this.services = services;
        this.knownManagers = new PersistentManagerList(state, this::isManager);
        this.conditions = new RoleConditions(context, knownManagers, roleController, this::managerStart);
        this.forceNewClusterOperation = new ForceNewCluster(state, services);
        this.rootExpiry = new RootExpiryMonitor(keys);
        this.executor = new ScheduledThreadPoolExecutor(
                1, work -> new Thread(work, "skep-node"), new ThreadPoolExecutor.DiscardPolicy());
        executor.scheduleWithFixedDelay(
                this::refreshAddresses, pollInterval.toNanos(), pollInterval.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns the lock for starting, joining, leaving and changing roles. It also guards the use of the keys. */
    public ReentrantLock membershipLock() {
        return membershipLock;
    }

    public NodeState state() {
        return state;
    }

    public NodeKeys keys() {
        return keys;
    }

    public RoleConditions conditions() {
        return conditions;
    }

    public KnownManagers knownManagers() {
        return knownManagers;
    }

    /** Returns a warning about a lost address or an expiring root certificate, or an empty string. */
    public String warning() {
        return lostAddressWarning.isEmpty() ? rootExpiry.warning() : lostAddressWarning;
    }

    /** Returns whether this node is waiting for its unlock key. */
    public boolean locked() {
        return locked;
    }

    /** Returns whether this node has a manager certificate. */
    public boolean isManager() {
        return keys.identity().filter(NodeIdentity::manager).isPresent();
    }

    /** Returns how Raft starts on this manager. {@code JOIN} is the normal start, with the stored state. */
    private ManagerStart managerStart() {
        return state.record().map(NodeRecord::start).orElse(ManagerStart.JOIN);
    }

    /**
     * Returns this node's record.
     *
     * @throws SkepException {@code NOT_IN_SWARM} if this node is not a member of a swarm
     */
    public NodeRecord requireMember() {
        state.checkUsable();
        return state.member()
                .orElseThrow(
                        () -> SkepException.state(ErrorCodes.NOT_IN_SWARM, "this node is not part of a swarm", ""));
    }

    /**
     * Checks that this node has no swarm state, after discarding the state of an incomplete init, join or leave.
     *
     * @throws SkepException {@code ALREADY_IN_SWARM}, or an error about the state directory
     */
    public void checkNotInSwarm() {
        if (state.record().isPresent() && state.member().isEmpty()) {
            discardIncompleteState();
        }
        state.checkUsable();
        if (state.record().isPresent()) {
            throw alreadyInSwarm();
        }
        state.checkNoLeftoverState();
    }

    /**
     * Checks that this node is not a member. Does not take the {@link #membershipLock}, because a role change holds the
     * lock for as long as no manager responds.
     *
     * @throws SkepException {@code ALREADY_IN_SWARM}
     */
    public void checkNotMember() {
        if (state.member().isPresent()) {
            state.checkUsable();
            throw alreadyInSwarm();
        }
    }

    private static SkepException alreadyInSwarm() {
        return SkepException.state(
                ErrorCodes.ALREADY_IN_SWARM,
                "this node is already part of a swarm",
                "use \"swarm leave\" to leave it before you initialize or join another swarm");
    }

    /** Resumes the node's roles, or cleans up after an init, join or leave that a previous run did not finish. */
    public void resume() {
        // Register synchronously, so that the node is never reported as being outside the swarm.
        state.member().ifPresent(this::registerMembership);
        if (state.record().isPresent()) {
            executor.execute(this::start);
        }
    }

    private void start() {
        membershipLock.lock();
        try {
            if (closed || state.record().isEmpty()) {
                return;
            }
            if (state.member().isEmpty()) {
                LOG.info("Removing the state of an incomplete swarm init, join or leave");
                discardIncompleteState();
                return;
            }
            if (keys.state() == NodeKeys.State.LOCKED) {
                locked = true;
                LOG.info("This manager is locked: run \"swarm unlock\" to unlock it");
                return;
            }
            activateRoles(keys.open());
        } catch (SkepException e) {
            state.markDamaged(e);
        } catch (RuntimeException | Error e) {
            LOG.error("Failed to start this node's swarm roles", e);
        } finally {
            membershipLock.unlock();
        }
    }

    /** @throws SkepException {@code NOT_LOCKED}, {@code INVALID_UNLOCK_KEY} */
    public void unlock(String key) throws InterruptedException {
        membershipLock.lockInterruptibly();
        try {
            requireMember();
            if (!locked) {
                throw SkepException.state(ErrorCodes.NOT_LOCKED, "this node is not locked", "");
            }
            NodeIdentity identity = keys.unlock(key);
            locked = false;
            activateRoles(identity);
        } finally {
            membershipLock.unlock();
        }
    }

    /**
     * Restarts Raft with this node as the only manager. The change is complete when {@link #isForceNewClusterDone} returns
     * true. The caller must hold the {@link #membershipLock}.
     *
     * @return the ID of this node
     */
    public String forceNewCluster(SwarmLifecycle.Addresses requested, boolean replace) {
        NodeRecord node = requireMember();
        if (locked) {
            throw SkepException.state(
                    ErrorCodes.LOCKED,
                    "the keys of this manager are locked",
                    "unlock them with \"swarm unlock\" first");
        }
        // Check both conditions: during a role change, the node may have a manager certificate but no manager state.
        if (!isManager() || !conditions.isManagerActive()) {
            throw SkepException.state(
                    ErrorCodes.NOT_A_MANAGER,
                    "this node is a worker: it does not have the state of the swarm",
                    "run the command on a node that was a manager of the swarm");
        }
        if (!replace) {
            forceNewClusterOperation.refuseClone(node);
        }
        // Keep the current addresses if the user specified none (Addresses.CHOSEN).
        AddressConfig config = requested.equals(SwarmLifecycle.Addresses.CHOSEN)
                ? node.addresses()
                : addressResolver.choose(requested, Optional.empty());
        forceNewClusterOperation.begin(node, config);
        conditions.deactivateManager();
        if (!config.equals(node.addresses())) {
            conditions.updateAddresses(addressResolver.resolve(config));
        }
        conditions.activateManager();
        syncLeadership();
        return node.nodeId();
    }

    /** Returns whether no {@link #forceNewCluster} is in progress. */
    public boolean isForceNewClusterDone() {
        return forceNewClusterOperation.isDone();
    }

    /** Registers this node's identity and addresses without starting any role. */
    public void registerMembership(NodeRecord node) {
        conditions.registerMembership(node.membership(), addressResolver.resolve(node.addresses()));
    }

    /** Starts the components of this node's roles. */
    public void activateRoles(NodeIdentity identity) {
        NodeRecord node = state.member().orElseThrow();
        if (!identity.nodeId().equals(node.nodeId()) || !identity.clusterId().equals(node.clusterId())) {
            throw SkepException.resource(
                    "STATE_DAMAGED",
                    "the keys belong to node " + identity.nodeId() + ", but node.json belongs to node " + node.nodeId(),
                    "restore node.json and the keys directory from the same backup",
                    null);
        }
        refreshAddresses(node);
        if (identity.manager() && !state.isSteppingDown()) {
            conditions.activateManager();
        }
        conditions.activateWorker();
        syncLeadership();
    }

    /**
     * Checks periodically whether the host's addresses have changed. The check is skipped while another operation holds
     * the lock.
     */
    private void refreshAddresses() {
        if (!membershipLock.tryLock()) {
            return;
        }
        try {
            state.member().ifPresent(this::refreshAddresses);
        } catch (RuntimeException | Error e) {
            // Catch errors too: a periodic task that throws is never run again.
            LOG.error("Failed to read the addresses of this host", e);
        } finally {
            membershipLock.unlock();
        }
    }

    /** Updates the advertise and data path addresses, and the warnings. */
    private void refreshAddresses(NodeRecord node) {
        rootExpiry.check();
        AddressConfig config = addressResolver.refresh(
                node.addresses(),
                node.managers().stream()
                        .filter(known -> !known.nodeId().equals(node.nodeId()))
                        .map(KnownManagers.Manager::address)
                        .findFirst());
        if (!config.equals(node.addresses())) {
            state.update(known -> known.withAddresses(config));
            conditions.updateAddresses(addressResolver.resolve(config));
        } else if (addressResolver
                .dataPath(config)
                .filter(path -> !conditions.isDataPath(path))
                .isPresent()) {
            conditions.updateAddresses(addressResolver.resolve(config));
        }
        String before = lostAddressWarning;
        lostAddressWarning = addressResolver
                .findLostAddress(config)
                .map(problem -> problem + ". " + LOST_ADDRESS_HINT)
                .orElse("");
        if (!lostAddressWarning.equals(before)) {
            if (lostAddressWarning.isEmpty()) {
                LOG.info(
                        "This host has the address {} again", config.advertise().host());
            } else {
                LOG.warn("{}", lostAddressWarning);
            }
        }
    }

    /** Starts or stops the leader components to match the Raft leadership. */
    public void syncLeadership() {
        executor.execute(() -> {
            Proposer proposer = closed || restoring ? null : services.proposer();
            if (proposer != null) {
                forceNewClusterOperation.finish();
            }
            if (proposer == null || forceNewClusterOperation.isDone()) {
                conditions.setLeadership(proposer);
            } else {
                // Keep the leader components stopped until the end of force-new-cluster is recorded. Otherwise managers
                // could join, and a restart would force a new cluster again and drop them.
                conditions.setLeadership(null);
                scheduleRetry();
            }
        });
    }

    private void scheduleRetry() {
        if (leadershipRetry == null || leadershipRetry.isDone()) {
            leadershipRetry = executor.schedule(this::syncLeadership, RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** @param value whether a restore is in progress, which keeps the leader components stopped */
    public void setRestoring(boolean value) {
        restoring = value;
        syncLeadership();
    }

    /** Removes the state of an incomplete init, join or leave. */
    public void discardIncompleteState() {
        conditions.unregisterAll();
        try {
            wipeState();
        } catch (IOException e) {
            state.markDamaged(e);
        }
    }

    /** Deletes this node's keys and all of its swarm state. */
    public void wipeState() throws IOException {
        keys.wipe();
        state.wipe();
        locked = false;
        lostAddressWarning = "";
    }

    public void close() throws InterruptedException {
        closed = true;
        ExecutorShutdown.shutDown(executor);
        conditions.unregisterAll();
        keys.close();
    }
}
