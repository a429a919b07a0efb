package org.skep.rpc.leader;

import io.grpc.Channel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.SkepException;
import org.skep.daemon.Endpoint;
import org.skep.rpc.Connections;
import org.skep.rpc.LeaderChannels;
import org.skep.rpc.transport.RpcThreads;
import org.skep.store.Consensus;
import org.skep.store.Store;

/**
 * Tracks the current leader and its address, wakes calls that wait for a leader, and notifies listeners of changes.
 * This component is active on every node, including workers. Thread-safe.
 */
@Component(service = {LeaderChannels.class, LeaderTracker.class})
public final class LeaderTracker implements LeaderChannels {

    /** Waiting calls also poll at this interval, because not every relevant change is reported. */
    private static final long POLL_MILLIS = 50;

    private final RpcThreads rpcThreads;
    private final Set<Consumer<Consensus.Status>> listeners = ConcurrentHashMap.newKeySet();
    private final Set<Runnable> waiters = ConcurrentHashMap.newKeySet();
    private volatile Store store;
    private volatile Connections connections;
    private volatile Consensus consensus;

    // Guarded by this.
    private Consensus.Follower subscription;
    private long changes;
    /**
     * Set when a wait for a leader timed out and the Raft status did not change during the wait. Further calls then
     * fail without waiting, until the status changes or a leader responds.
     */
    private boolean failFast;

    @Activate
    public LeaderTracker(@Reference RpcThreads rpcThreads) {
        this.rpcThreads = rpcThreads;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindConsensus(Consensus current) {
        Consensus.Follower previousSubscription;
        synchronized (this) {
            previousSubscription = subscription;
            consensus = current;
            subscription = current.follow(this::onChanged);
        }
        if (previousSubscription != null) {
            previousSubscription.close();
        }
        onChanged();
    }

    public void unbindConsensus(Consensus removed) {
        Consensus.Follower previousSubscription;
        synchronized (this) {
            if (consensus != removed) {
                return;
            }
            previousSubscription = subscription;
            consensus = null;
            subscription = null;
        }
        previousSubscription.close();
        onChanged();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindStore(Store current) {
        store = current;
    }

    public void unbindStore(Store removed) {
        if (store == removed) {
            store = null;
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindConnections(Connections current) {
        connections = current;
        onChanged();
    }

    public void unbindConnections(Connections removed) {
        if (connections == removed) {
            connections = null;
        }
    }

    @Override
    public Channel leader(Optional<Channel> local, Supplier<Optional<SkepException>> precondition, Duration timeout) {
        return new LeaderChannel(this, local, precondition, timeout);
    }

    /** Returns this manager's Raft status, or empty if it does not take part in Raft. */
    Optional<Consensus.Status> status() {
        return Optional.ofNullable(consensus).map(Consensus::status);
    }

    /** Returns the channel to a manager, or empty while its address is unknown. */
    Optional<Channel> channelTo(String nodeId) {
        return Optional.ofNullable(connections).flatMap(currentConnections -> {
            try {
                return Optional.of(
                        address(nodeId).map(currentConnections::to).orElseGet(() -> currentConnections.to(nodeId)));
            } catch (SkepException e) {
                return Optional.empty();
            }
        });
    }

    private Optional<Endpoint> address(String nodeId) {
        return Optional.ofNullable(store)
                .flatMap(current -> current.view().nodes().get(nodeId))
                .map(node -> node.getManagerStatus().getAddr())
                .filter(address -> !address.isEmpty())
                .map(address -> Endpoint.parse(address, Endpoint.MANAGER_PORT));
    }

    /** Returns the executor for calls that resume after waiting. */
    Executor rpcThreads() {
        return rpcThreads.client();
    }

    /** Adds a listener for status changes. It must not block. */
    void addListener(Consumer<Consensus.Status> listener) {
        listeners.add(listener);
    }

    void removeListener(Consumer<Consensus.Status> listener) {
        listeners.remove(listener);
    }

    private void onChanged(Consensus.Status status) {
        listeners.forEach(listener -> listener.accept(status));
        onChanged();
    }

    /** Wakes all waiting calls. */
    private void onChanged() {
        synchronized (this) {
            changes++;
            failFast = false;
        }
        List.copyOf(waiters).forEach(Runnable::run);
    }

    /** Lets calls wait for a leader again. */
    synchronized void resetFailFast() {
        failFast = false;
    }

    /**
     * Returns how often the Raft status or the connections have changed. Callers use the count to detect a change
     * during an attempt.
     */
    synchronized long changeCount() {
        return changes;
    }

    /**
     * Schedules the next attempt. It runs when the Raft status or the connections change, or after the poll interval.
     *
     * @param seenChanges the value of {@link #changeCount} before the last attempt
     * @param deadline the caller's deadline, as {@link System#nanoTime}
     * @param next called once, for the next attempt
     * @return false if the caller should stop waiting
     */
    boolean scheduleRetry(long seenChanges, long deadline, Runnable next) {
        AtomicBoolean woken = new AtomicBoolean();
        Runnable wake = new Runnable() {
            @Override
            public void run() {
                waiters.remove(this);
                if (woken.compareAndSet(false, true)) {
                    next.run();
                }
            }
        };
        long remaining = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        boolean hasChanged;
        synchronized (this) {
            if (remaining <= 0 || failFast) {
                failFast |= changes == seenChanges;
                return false;
            }
            waiters.add(wake);
            hasChanged = changes != seenChanges;
        }
        if (hasChanged) {
            wake.run();
        } else {
            rpcThreads.io().schedule(wake, Math.min(remaining, POLL_MILLIS), TimeUnit.MILLISECONDS);
        }
        return true;
    }
}
