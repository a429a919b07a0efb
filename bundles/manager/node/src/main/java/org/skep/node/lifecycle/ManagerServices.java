package org.skep.node.lifecycle;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.store.Consensus;
import org.skep.store.Proposer;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.generation.Generation;

/** Tracks the store, consensus and proposer services, which exist only while this node is a manager or the leader. */
public final class ManagerServices {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private Store store;
    private Proposer proposer;
    private Consensus consensus;
    private Consensus.Follower statusSubscription;
    private boolean closed;

    public synchronized void set(Store service) {
        store = service;
        notifyAll();
    }

    public synchronized void unset(Store service) {
        if (store == service) {
            store = null;
        }
    }

    public synchronized void set(Proposer service) {
        proposer = service;
        notifyAll();
    }

    public synchronized void unset(Proposer service) {
        if (proposer == service) {
            proposer = null;
        }
    }

    public void set(Consensus service) {
        Consensus.Follower newSubscription = service.follow(status -> signal());
        Consensus.Follower previousSubscription;
        synchronized (this) {
            previousSubscription = statusSubscription;
            consensus = service;
            statusSubscription = newSubscription;
            notifyAll();
        }
        close(previousSubscription);
    }

    public void unset(Consensus service) {
        Consensus.Follower previousSubscription = null;
        synchronized (this) {
            if (consensus == service) {
                consensus = null;
                previousSubscription = statusSubscription;
                statusSubscription = null;
            }
        }
        close(previousSubscription);
    }

    private static void close(Consensus.Follower statusSubscription) {
        if (statusSubscription != null) {
            statusSubscription.close();
        }
    }

    /** Returns null if the store is not running. */
    public synchronized Store store() {
        return store;
    }

    /** Returns null unless this node is the leader. */
    public synchronized Proposer proposer() {
        return proposer;
    }

    /** Returns the Raft status, or empty if Raft is not running. */
    public Optional<Consensus.Status> consensus() {
        return currentConsensus().map(Consensus::status);
    }

    /** Returns the generation in this manager's log, or empty unless Raft has started. */
    public Optional<Generation> generation() {
        return currentConsensus().flatMap(Consensus::generation);
    }

    private synchronized Optional<Consensus> currentConsensus() {
        return Optional.ofNullable(consensus);
    }

    /** Makes waiting threads check their conditions again. */
    public synchronized void signal() {
        notifyAll();
    }

    /** Ends all waits. */
    public synchronized void close() {
        closed = true;
        notifyAll();
    }

    /**
     * Waits until a condition holds.
     *
     * @param condition checked after every change; must not block
     * @param deadline a {@link System#nanoTime} value
     * @return false on timeout
     * @throws SkepException {@code STOPPING} if the daemon stops
     */
    public boolean await(BooleanSupplier condition, long deadline) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            synchronized (this) {
                if (closed) {
                    throw SkepException.state("STOPPING", "the daemon is stopping", "");
                }
                long remaining = deadline - System.nanoTime();
                if (remaining <= 0) {
                    return false;
                }
                // Poll, because not every change is signalled.
                wait(Math.min(remaining / 1_000_000 + 1, POLL_INTERVAL.toMillis()));
            }
        }
        return true;
    }

    /**
     * Runs a transaction as soon as this node is the leader.
     *
     * @throws SkepException {@code NO_LEADER} on timeout
     */
    public void updateAsLeader(Duration timeout, Consumer<Transaction> transaction) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                awaitLeadership(deadline).update(tx -> {
                    transaction.accept(tx);
                    return null;
                });
                return;
            } catch (SkepException e) {
                // Retry on NO_LEADER: this class may receive the proposer service slightly earlier than the store does.
                if (!e.code().equals(ErrorCodes.NO_LEADER) || System.nanoTime() > deadline) {
                    throw e;
                }
                pause();
            }
        }
    }

    private Store awaitLeadership(long deadline) throws InterruptedException {
        await(() -> store() != null && proposer() != null, deadline);
        Store current = store();
        if (current == null || proposer() == null) {
            throw SkepException.state(
                    ErrorCodes.NO_LEADER, "timed out waiting for this node to become the leader", "see the daemon log");
        }
        return current;
    }

    private synchronized void pause() throws InterruptedException {
        if (!closed) {
            wait(POLL_INTERVAL.toMillis());
        }
    }
}
