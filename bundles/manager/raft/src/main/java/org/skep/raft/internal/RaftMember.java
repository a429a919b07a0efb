package org.skep.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jgroups.JChannel;
import org.jgroups.stack.Protocol;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.node.SwarmMembership;
import org.skep.daemon.Daemon;
import org.skep.daemon.ManagerStart;
import org.skep.daemon.StateCipher;
import org.skep.raft.core.Raft;
import org.skep.raft.core.RaftMessage;
import org.skep.raft.core.ReplicationLimits;
import org.skep.raft.log.DamagedLogException;
import org.skep.raft.log.EntryLog;
import org.skep.raft.net.HeartbeatProtocol;
import org.skep.raft.net.ThreadShutdown;
import org.skep.store.Consensus;
import org.skep.store.Proposer;
import org.skep.store.StateMachine;
import org.skep.store.generation.Generation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This manager's Raft member: opens the log, connects to the other managers and reports leadership.
 *
 * <p>Leadership is reported only after an entry from this manager's term is committed. By then, all earlier entries are
 * applied and a quorum follows this manager.
 */
final class RaftMember implements Consensus {

    /** Receives leadership changes. Both methods are called from one thread and may block. */
    interface LeadershipListener {
        void onLeadershipGained(Proposer proposer);

        void onLeadershipLost(Proposer proposer);
    }

    /** Connects this manager to the other managers. */
    interface Network {
        /** Returns whether a node may take part in Raft, according to the current state. Thread-safe. */
        boolean isAllowed(String nodeId);

        /** Returns whether this manager may vote for a node, according to the current state. Thread-safe. */
        boolean mayLead(String nodeId);

        HeartbeatProtocol peers();

        JChannel channel(Protocol consensus) throws Exception;
    }

    private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);

    private static final long STATUS_INTERVAL_MILLIS = 1_000;
    private static final long TRANSFER_TIMEOUT_MILLIS = 500;
    private static final long STOP_TIMEOUT_SECONDS = 5;

    private final Path directory;
    private final SwarmMembership membership;
    private final ManagerStart start;
    private final StateMachine state;
    private final Daemon daemon;
    private final LeadershipListener leadershipListener;
    private final LongSupplier snapshotInterval;
    private final Network network;
    private final StateCipher cipher;
    private final RaftStatusPublisher statusPublisher;
    /** Runs everything except the Raft core, so that Raft never waits for a service to start. */
    private final ScheduledExecutorService worker =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "skep-raft"));

    private final ExecutorService snapshotWriter =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "skep-raft-snapshot"));

    private EntryLog log;
    private volatile RaftDriver driver;
    private JChannel channel;
    /** The term for which leadership was reported to the listener, or 0. */
    private long leadingTerm;
    /** Whether this manager is removing itself from the voters, and therefore no longer reports leadership. */
    private boolean leaving;

    /**
     * @param directory the log's directory
     * @param cipher encrypts the log
     * @param snapshotInterval the number of entries after which the log is compacted
     */
    RaftMember(
            Path directory,
            LongSupplier snapshotInterval,
            SwarmMembership membership,
            ManagerStart start,
            Network network,
            StateCipher cipher,
            StateMachine state,
            LeadershipListener leadershipListener,
            Daemon daemon) {
        this.directory = directory;
        this.snapshotInterval = snapshotInterval;
        this.membership = membership;
        this.start = start;
        this.network = network;
        this.cipher = cipher;
        this.state = state;
        this.leadershipListener = leadershipListener;
        this.daemon = daemon;
        statusPublisher = new RaftStatusPublisher(membership.nodeId(), network.peers());
        worker.execute(this::start);
    }

    private void start() {
        try {
            log = EntryLog.open(directory, state.appliedIndex(), cipher);
            RaftBootstrap.prepare(log, start, membership.nodeId());
            connect();
            worker.scheduleWithFixedDelay(this::refreshStatus, 0, STATUS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (DamagedLogException e) {
            LOG.error("The Raft log is damaged", e);
            daemon.fail(e.getMessage()
                    + "; nothing was changed; deleting store.db can lose acknowledged changes, so run: skepd repair-log --state-dir "
                    + directory.toAbsolutePath().getParent());
        } catch (Exception e) {
            LOG.error("Cannot start Raft", e);
            daemon.fail("cannot start Raft in " + directory + ": " + IoReasons.of(e));
        }
    }

    private void connect() throws Exception {
        // JGroups loads its class tables through the context class loader.
        Thread.currentThread().setContextClassLoader(RaftMember.class.getClassLoader());
        AppliedState applied = new AppliedState(state);
        DiskRaftStorage disk = DiskRaftStorage.open(log, applied);
        RaftProtocol protocol = new RaftProtocol(membership.nodeId(), network.peers());
        RaftDriver newDriver = new RaftDriver(
                new Raft(
                        membership.nodeId(),
                        disk,
                        applied.index(),
                        ReplicationLimits.DEFAULT,
                        ThreadLocalRandom.current()),
                disk,
                applied,
                new LogCompactor(applied, disk, snapshotInterval, snapshotWriter),
                protocol,
                new DriverListener(),
                System::nanoTime);
        protocol.setReceiver((from, message) -> {
            boolean asksForVote = message instanceof RaftMessage.PreVote || message instanceof RaftMessage.RequestVote;
            if (!asksForVote || network.mayLead(from)) {
                newDriver.receive(from, message);
            }
        });
        network.peers().setListener(new RaftPeerListener(newDriver, network::isAllowed, this::scheduleRefresh));
        channel = network.channel(protocol);
        channel.setName(membership.nodeId());
        driver = newDriver;
        channel.connect(membership.clusterId());
        newDriver.start();
    }

    private void scheduleRefresh() {
        try {
            worker.execute(this::refreshStatus);
        } catch (RejectedExecutionException e) {
            LOG.debug("Ignoring a status change during shutdown");
        }
    }

    /**
     * Reports leadership changes and publishes the status. A new term is reported as a loss and a gain of leadership,
     * because another manager may have been the leader in between.
     */
    private void refreshStatus() {
        org.skep.raft.core.RaftStatus raftStatus = driver.status();
        if (leadingTerm != 0 && !(raftStatus.isLeader() && raftStatus.term() == leadingTerm)) {
            dropLeadership();
        }
        if (leadingTerm == 0 && raftStatus.committedInTerm() && !leaving) {
            LOG.info("This manager is the swarm's leader as of entry {}", raftStatus.commit());
            leadingTerm = raftStatus.term();
            leadershipListener.onLeadershipGained(driver.proposals());
        }
        statusPublisher.publish(driver);
    }

    private void dropLeadership() {
        if (leadingTerm != 0) {
            LOG.info("This manager is no longer the swarm's leader");
            leadingTerm = 0;
            leadershipListener.onLeadershipLost(driver.proposals());
        }
    }

    @Override
    public Status status() {
        return statusPublisher.status(driver);
    }

    @Override
    public Optional<Generation> generation() {
        return Optional.ofNullable(driver)
                .map(started ->
                        Generation.parse(started.status().configuration().generation()));
    }

    @Override
    public Follower follow(Consumer<Status> listener) {
        return statusPublisher.follow(listener);
    }

    @Override
    public CompletionStage<Void> barrier() {
        RaftDriver currentDriver = driver;
        return currentDriver == null || !currentDriver.status().committedInTerm()
                ? CompletableFuture.failedStage(RaftErrors.noLeader())
                : currentDriver.read();
    }

    @Override
    public void transferLeadership() {
        RaftDriver currentDriver = driver;
        if (currentDriver != null) {
            currentDriver.transfer();
        }
    }

    @Override
    public CompletionStage<Void> add(String nodeId, Duration timeout) {
        RaftDriver currentDriver = driver;
        return currentDriver == null || !currentDriver.status().isLeader()
                ? CompletableFuture.failedStage(RaftErrors.noLeader())
                : currentDriver.change(nodeId, /* voter= */ true, timeout.toMillis());
    }

    @Override
    public CompletionStage<Void> remove(String nodeId) {
        RaftDriver currentDriver = driver;
        if (currentDriver == null || !currentDriver.status().isLeader()) {
            return CompletableFuture.failedStage(RaftErrors.noLeader());
        }
        if (!nodeId.equals(membership.nodeId())) {
            return currentDriver.change(nodeId, /* voter= */ false, /* timeoutMillis= */ 0);
        }
        // Stop proposing first, so that no proposal has an unknown outcome when leadership moves.
        try {
            return CompletableFuture.runAsync(this::leave, worker)
                    .thenCompose(resigned -> currentDriver.change(nodeId, /* voter= */ false, /* timeoutMillis= */ 0))
                    .whenComplete((done, failure) -> resumeAfterRemoval(currentDriver));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedStage(RaftErrors.noLeader());
        }
    }

    private void leave() {
        leaving = true;
        dropLeadership();
    }

    /**
     * Called after this manager's attempt to remove itself. If this manager is still the leader, reports leadership
     * again once a no-op entry is applied, which ensures that all earlier proposals are applied.
     */
    private void resumeAfterRemoval(RaftDriver currentDriver) {
        currentDriver
                .proposals()
                .propose(new byte[0])
                .whenCompleteAsync(
                        (index, failure) -> {
                            leaving = false;
                            refreshStatus();
                        },
                        worker);
    }

    /** Stops the member and waits for its threads. */
    void stop() throws InterruptedException {
        RaftDriver currentDriver = driver;
        if (currentDriver != null) {
            currentDriver.rejectRequests();
        }
        try {
            worker.submit(this::disconnect).get(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Raft did not stop cleanly", e);
        }
        worker.shutdownNow();
        worker.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private void disconnect() {
        if (driver != null) {
            dropLeadership();
            awaitLeadershipTransfer();
            driver.close();
            snapshotWriter.shutdownNow();
            ThreadShutdown.await(snapshotWriter);
            channel.close();
        }
        try {
            if (log != null) {
                log.close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot close the Raft log", e);
        }
    }

    private void awaitLeadershipTransfer() {
        try {
            driver.transfer().toCompletableFuture().get(TRANSFER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("Stopping without a leadership transfer: no other manager took over in time");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Handles the driver's events. */
    private final class DriverListener implements RaftDriver.Listener {

        @Override
        public void onStatusChanged() {
            scheduleRefresh();
        }

        @Override
        public SkepException onWriteFailed(Throwable cause) {
            return SkepException.resource(
                    "LOG_UNWRITABLE",
                    "the log in " + directory + " cannot be written: " + reason(cause),
                    "run \"doctor\" to find what fills the disk, free some space, and try again",
                    cause);
        }

        @Override
        public void onFatalError(String message, Throwable cause) {
            LOG.error("Raft has stopped: {}", message, cause);
            daemon.fail(message + " (" + directory + "): " + reason(cause));
        }

        private static String reason(Throwable cause) {
            return cause instanceof IOException failure ? IoReasons.of(failure) : cause.toString();
        }
    }
}
