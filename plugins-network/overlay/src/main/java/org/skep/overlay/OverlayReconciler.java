package org.skep.overlay;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.network.NameServer;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.overlay.check.HostSupportCheck;
import org.skep.overlay.config.PortReservations;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.host.Sandboxes;
import org.skep.overlay.link.TaskInterfaceCheck;
import org.skep.overlay.wireguard.WireGuard;
import org.skep.overlay.wireguard.WireGuardKeyPublisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this host's overlay networks in line with the network map, retries failed updates and reports the status. The
 * driver's thread does all the work.
 */
final class OverlayReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(OverlayReconciler.class);
    private static final Duration QUICK_CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration FULL_CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);

    private final HostSupportCheck hostSupport;
    private final PortReservations ports = new PortReservations();
    private final DnsServerBinding dns;
    private final WireGuardKeyPublisher keyPublisher;
    private final WireGuard wireGuard;
    private final DataPlane dataPlane;
    private final StandaloneContainerTracker standalone;
    private final TaskInterfaceCheck taskInterfaces;
    private final AtomicBoolean updateScheduled = new AtomicBoolean();
    private final DriverThread thread;
    private final EngineCalls engineCalls;

    private volatile SwarmNetworks swarm;
    private volatile NameServer nameServer;

    /** Whether this node has left its swarm and has not joined another. */
    private volatile boolean leftSwarm;

    private SwarmNetworks.Follower subscription = () -> {};

    /** The message of the current failure, so that a persistent failure is logged once. */
    private String lastFailure = "";

    private boolean retryScheduled;
    private List<Future<?>> checks = List.of();

    OverlayReconciler(
            HostSystem host,
            BridgeNetworks bridges,
            ContainerMonitor containers,
            Sandboxes sandboxes,
            HostSupportCheck hostSupport,
            WireGuardKeyPublisher keyPublisher,
            DriverThread thread,
            DnsServerBinding dns) {
        this.thread = thread;
        this.dns = dns;
        engineCalls = new EngineCalls(thread, this::updateRules);
        this.hostSupport = hostSupport;
        this.keyPublisher = keyPublisher;
        wireGuard = new WireGuard(host, keyPublisher::publish);
        dataPlane = new DataPlane(host, engineCalls.wrap(BridgeNetworks.class, bridges), ports, wireGuard);
        taskInterfaces = new TaskInterfaceCheck(host, engineCalls.wrap(Sandboxes.class, sandboxes));
        standalone = new StandaloneContainerTracker(
                engineCalls.wrap(ContainerMonitor.class, containers),
                thread,
                this::reportContainers,
                addresses -> runStep(map -> dataPlane.updateContainers(map, addresses)),
                container -> thread.execute(() -> repair(container)));
        thread.execute(() -> runKeyStep(wireGuard::detect));
    }

    DataPlane dataPlane() {
        return dataPlane;
    }

    TaskInterfaceCheck taskInterfaces() {
        return taskInterfaces;
    }

    StandaloneContainerTracker standalone() {
        return standalone;
    }

    boolean hasLeftSwarm() {
        return leftSwarm;
    }

    /** Returns the message of the current failure, or an empty string. Call this on the driver's thread. */
    String lastFailure() {
        return lastFailure;
    }

    void start() {
        keyPublisher.onRenewal(() -> thread.execute(() -> runKeyStep(wireGuard::renewKey)));
        thread.start();
    }

    /** Runs the periodic checks only while this host has or needs an overlay network. */
    private void updateChecks() {
        if (!dataPlane.isInUse()) {
            checks.forEach(check -> check.cancel(false));
            checks = List.of();
        } else if (checks.isEmpty()) {
            checks = List.of(
                    thread.scheduleEvery(QUICK_CHECK_INTERVAL, () -> runStep(dataPlane::quickCheck)),
                    thread.scheduleEvery(FULL_CHECK_INTERVAL, () -> runFullStep(dataPlane::fullCheck)),
                    // The exit of a task triggers no scan, but its host ports must leave the firewall.
                    thread.scheduleEvery(FULL_CHECK_INTERVAL, standalone::scheduleScan));
        }
    }

    synchronized void setSwarm(SwarmNetworks networks) {
        subscription.close();
        leftSwarm = false;
        swarm = networks;
        subscription = networks.follow(this::scheduleUpdate, dataPlane::appliedMap);
        scheduleUpdate();
        standalone.scheduleScan();
    }

    private void reportContainers(List<SwarmNetworks.JoinedContainer> containers) {
        SwarmNetworks networks = swarm;
        if (networks != null) {
            // Report the standalone containers on this host to the swarm.
            networks.joined(containers);
        }
    }

    /** Leaves the host unchanged, because the daemon may only be restarting. */
    synchronized void unsetSwarm(SwarmNetworks networks) {
        if (swarm == networks) {
            subscription.close();
            swarm = null;
        }
    }

    void setNameServer(NameServer newServer) {
        nameServer = newServer;
        scheduleUpdate();
    }

    void unsetNameServer(NameServer oldServer) {
        if (nameServer == oldServer) {
            nameServer = null;
            // Queue this behind pending work, which could otherwise start the old server again.
            thread.execute(() -> dns.update(Optional.ofNullable(nameServer), dataPlane.overlays()));
        }
    }

    /** Repairs the interfaces of a running task. It is too late to fail the task, so errors are only logged. */
    private void repair(String container) {
        try {
            taskInterfaces.repair(container, dataPlane.overlays());
        } catch (SkepException e) {
            LOG.warn("Container {}: {}", container, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void depart() throws InterruptedException {
        unsetSwarm(swarm);
        leftSwarm = true;
        call(() -> {
            clear();
            return this;
        });
    }

    /**
     * Removes all overlay networks after the node has left the swarm. If containers still use a network, throws and
     * schedules a retry.
     */
    private void clear() throws InterruptedException {
        if (!leftSwarm) {
            return;
        }
        dns.update(Optional.empty(), List.of());
        try {
            dataPlane.clear();
        } catch (SkepException e) {
            thread.schedule(this::retryClear, RETRY_DELAY);
            throw e;
        }
        updateChecks();
        standalone.setNetworks(List.of());
    }

    private void retryClear() {
        try {
            clear();
        } catch (SkepException e) {
            LOG.debug("Cannot remove the overlay networks after leaving the swarm: they are still in use", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    NetworkMap map() {
        SwarmNetworks networks = swarm;
        if (networks == null) {
            throw SkepException.state(
                    RuntimeDriver.UNAVAILABLE, "the node has not received the swarm's network map yet", "");
        }
        return networks.now();
    }

    private void scheduleUpdate() {
        // Coalesce changes that arrive together.
        if (!updateScheduled.getAndSet(true)) {
            thread.execute(() -> {
                updateScheduled.set(false);
                runFullStep(dataPlane::reconcile);
            });
        }
    }

    /** Keeps the load balancer up to date while another step waits for the engine. The queued update reports errors. */
    private void updateRules() {
        SwarmNetworks networks = swarm;
        try {
            if (networks != null) {
                dataPlane.updateRules(networks.now());
            }
        } catch (SkepException e) {
            LOG.debug("Cannot update the rules while the engine does not respond", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs a step that covers all networks. Only such a step can clear the recorded failure. */
    private void runFullStep(Step step) {
        runStep(map -> {
            step.run(map);
            lastFailure = "";
        });
    }

    void runStep(Step step) {
        SwarmNetworks networks = swarm;
        if (networks == null) {
            return;
        }
        try {
            dataPlane.setMapCurrent(networks.isCurrent());
            step.run(map());
            publishStatus();
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            String reason = String.valueOf((e instanceof SkepException error ? explain(error) : e).getMessage());
            if (!lastFailure.equals(reason)) {
                lastFailure = reason;
                LOG.warn("Cannot update the overlay networks on this host: {}", lastFailure, e);
            }
            publishStatus();
            retry();
        }
    }

    /** Schedules at most one retry, because retries would otherwise multiply with each failure. */
    private void retry() {
        if (!retryScheduled) {
            retryScheduled = true;
            thread.schedule(
                    () -> {
                        retryScheduled = false;
                        scheduleUpdate();
                    },
                    RETRY_DELAY);
        }
    }

    private void runKeyStep(KeyStep step) {
        try {
            step.run();
            publishStatus();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn("Cannot create a WireGuard key for encrypted networks: {}", e.getMessage(), e);
        }
    }

    /** Updates the checks, the DNS server, the container tracker and the node's warnings to match the current networks. */
    void publishStatus() {
        updateChecks();
        dns.update(Optional.ofNullable(nameServer), dataPlane.overlays());
        if (dataPlane.setNameServerPort(dns.port())) {
            scheduleUpdate();
        }
        standalone.setNetworks(dataPlane.overlays());
        Stream<String> failureWarning = lastFailure.isEmpty()
                ? Stream.empty()
                : Stream.of("overlay networks are not up to date: " + lastFailure);
        hostSupport.report(
                Stream.of(
                                failureWarning,
                                ports.warnings().stream(),
                                dns.warnings().stream(),
                                dataPlane.warnings().stream(),
                                standalone.warnings().stream(),
                                taskInterfaces.warnings().stream())
                        .flatMap(lines -> lines)
                        .toList(),
                ports.conflicts());
    }

    private SkepException explain(SkepException error) {
        SwarmNetworks networks = swarm;
        return hostSupport.explain(
                error,
                networks == null
                        ? OptionalInt.empty()
                        : networks.now().networks().values().stream()
                                .mapToInt(NetworkMap.SwarmNetwork::dataPort)
                                .findFirst());
    }

    <T> T call(Callable<T> work) throws InterruptedException {
        try {
            return thread.call(work);
        } catch (SkepException e) {
            throw explain(e);
        }
    }

    void close() throws InterruptedException {
        keyPublisher.onRenewal(() -> {});
        unsetSwarm(swarm);
        thread.close();
        engineCalls.close();
        // Close this after the thread has stopped, so that no retry subscribes to engine events again.
        standalone.close();
        dns.update(Optional.empty(), List.of());
        ports.close();
        hostSupport.report(List.of(), List.of());
    }

    private interface KeyStep {
        void run() throws InterruptedException;
    }

    interface Step {
        void run(NetworkMap map) throws InterruptedException;
    }
}
