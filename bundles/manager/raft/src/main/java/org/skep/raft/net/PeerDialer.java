package org.skep.raft.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jgroups.stack.IpAddress;
import org.skep.daemon.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to the known manager addresses. Each attempt has its own thread, so that an unresponsive host does not delay
 * connections to other hosts.
 */
final class PeerDialer {

    private static final Logger LOG = LoggerFactory.getLogger(PeerDialer.class);
    private static final long REDIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final String self;
    private final Supplier<Map<Endpoint, String>> knownManagers;
    private final Predicate<String> isReachable;
    private final Consumer<IpAddress> onConnected;
    private final Map<Endpoint, DialState> dials = new ConcurrentHashMap<>();
    private RaftTcpTransport transport;
    private IpAddress localAddress;
    private ExecutorService threads;

    /** The state of the connection attempts to one endpoint. */
    private static final class DialState {
        private volatile boolean inProgress;
        private volatile long lastAttempt;
        private volatile IpAddress resolvedAddress;
    }

    /**
     * @param isReachable whether a node is already reachable
     * @param onConnected called for each new connection
     */
    PeerDialer(
            String self,
            Supplier<Map<Endpoint, String>> knownManagers,
            Predicate<String> isReachable,
            Consumer<IpAddress> onConnected) {
        this.self = self;
        this.knownManagers = knownManagers;
        this.isReachable = isReachable;
        this.onConnected = onConnected;
    }

    void open(RaftTcpTransport newTransport, IpAddress newLocalAddress) {
        transport = newTransport;
        localAddress = newLocalAddress;
        threads = Executors.newCachedThreadPool(task -> new Thread(task, "skep-raft-dial"));
    }

    void close() {
        if (threads != null) {
            threads.shutdownNow();
        }
    }

    void awaitTermination() {
        ThreadShutdown.await(threads);
    }

    /** Dials the managers that are not connected. Returns whether all are connected. */
    boolean dialMissing() {
        boolean allConnected = true;
        Map<Endpoint, String> targets = new LinkedHashMap<>(knownManagers.get());
        dials.keySet().retainAll(targets.keySet());
        for (Map.Entry<Endpoint, String> target : targets.entrySet()) {
            if (!target.getValue().equals(self)) {
                allConnected &= dialMissing(target.getKey(), target.getValue());
            }
        }
        return allConnected;
    }

    private boolean dialMissing(Endpoint to, String nodeId) {
        DialState dial = dials.computeIfAbsent(to, any -> new DialState());
        boolean isConnected =
                isReachable.test(nodeId) || dial.resolvedAddress != null && transport.isConnected(dial.resolvedAddress);
        long now = System.nanoTime();
        if (isConnected || dial.inProgress || dial.lastAttempt != 0 && now - dial.lastAttempt < REDIAL_NANOS) {
            return isConnected;
        }
        dial.inProgress = true;
        if (!execute(() -> connect(to, dial))) {
            dial.inProgress = false;
        }
        return false;
    }

    private void connect(Endpoint to, DialState dial) {
        try {
            IpAddress resolvedAddress = new IpAddress(InetAddress.getByName(to.host()), to.port());
            if (!resolvedAddress.equals(localAddress)) {
                transport.dial(resolvedAddress);
                dial.resolvedAddress = resolvedAddress;
                onConnected.accept(resolvedAddress);
            }
        } catch (UnknownHostException e) {
            LOG.debug("Cannot resolve the address of manager {}", to, e);
        } catch (Exception e) {
            LOG.debug("Cannot connect to manager {}", to, e);
        } finally {
            dial.lastAttempt = System.nanoTime();
            dial.inProgress = false;
        }
    }

    /** Runs a task that may block on a connection. Returns false during shutdown. */
    boolean execute(Runnable task) {
        try {
            threads.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Runs the action for each open connection whose peer is not identified yet. */
    void forEachUnidentified(Collection<IpAddress> identifiedAddresses, Consumer<IpAddress> action) {
        for (DialState dial : dials.values()) {
            IpAddress resolvedAddress = dial.resolvedAddress;
            if (resolvedAddress != null
                    && !identifiedAddresses.contains(resolvedAddress)
                    && transport.isConnected(resolvedAddress)) {
                action.accept(resolvedAddress);
            }
        }
    }
}
