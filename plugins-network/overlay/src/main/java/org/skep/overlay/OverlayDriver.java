package org.skep.overlay;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.transport.DockerHttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.SkepException;
import org.skep.api.network.HostPath;
import org.skep.api.network.NameServer;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.node.Departure;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskDescription;
import org.skep.overlay.check.ConnectivityCheck;
import org.skep.overlay.check.HostSupportCheck;
import org.skep.overlay.check.SocketPeerProbe;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.config.PortReservations;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.host.LinuxHostSystem;
import org.skep.overlay.host.Sandboxes;
import org.skep.overlay.link.TaskInterfaceCheck;
import org.skep.overlay.routing.PolicyRouting;
import org.skep.overlay.wireguard.WireGuard;
import org.skep.overlay.wireguard.WireGuardKeyPublisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The overlay network driver. Overlay networks keep working while the daemon is down, and are removed when the node
 * leaves the swarm. The service ranking orders this {@link Departure} so that the removal runs after the tasks have
 * stopped. One thread does all the work.
 */
@Component(
        service = {NetworkDriver.class, Departure.class},
        property = {
            "skep.driver=overlay",
            NetworkDriver.ISOLATED + "=true",
            "service.ranking:Integer=1000",
            NetworkDriver.SOURCE_ADDRESS + "=" + PolicyRouting.SOURCE
        },
        immediate = true)
@SatisfyingConditionTarget("(osgi.condition.id=" + HostSupportCheck.CONDITION_ID + ")")
public final class OverlayDriver implements NetworkDriver, Departure {

    private static final Logger LOG = LoggerFactory.getLogger(OverlayDriver.class);
    private static final Duration QUICK_CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration FULL_CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);

    private final HostSystem host;
    private final HostSupportCheck hostSupport;
    private final PortReservations ports = new PortReservations();
    private final DnsServerBinding dns = new DnsServerBinding();
    private final WireGuardKeyPublisher keyPublisher;
    private final WireGuard wireGuard;
    private final DataPlane dataPlane;
    private final StandaloneContainerTracker standalone;
    private final TaskInterfaceCheck taskInterfaces;
    private final AtomicBoolean updateScheduled = new AtomicBoolean();
    private final DriverThread thread = new DriverThread();
    private final EngineCalls engineCalls = new EngineCalls(thread, this::updateRules);

    /** The IDs of the networks that tasks have joined since their bridge ports were last configured. */
    private final Set<String> joinedNetworks = ConcurrentHashMap.newKeySet();

    private volatile SwarmNetworks swarm;
    private volatile NameServer nameServer;

    /** Whether this node has left its swarm and has not joined another. */
    private volatile boolean leftSwarm;

    private SwarmNetworks.Follower subscription = () -> {};

    /** The message of the current failure, so that a persistent failure is logged once. */
    private String lastFailure = "";

    private boolean retryScheduled;
    private List<Future<?>> checks = List.of();

    /** When the interfaces, routes and rules were last found intact for a new task, by {@link System#nanoTime}. */
    private long lastVerified = System.nanoTime();

    @Activate
    public OverlayDriver(
            @Reference DockerClient engine,
            @Reference DockerHttpClient transport,
            @Reference HostSupportCheck hostSupport,
            @Reference WireGuardKeyPublisher keyPublisher) {
        this(
                new LinuxHostSystem(),
                new EngineBridges(new EngineJson(transport)),
                new EngineContainerMonitor(engine, new EngineJson(transport)),
                new EngineSandboxes(new EngineJson(transport)),
                hostSupport,
                keyPublisher);
    }

    OverlayDriver(
            HostSystem host,
            BridgeNetworks bridges,
            ContainerMonitor containers,
            Sandboxes sandboxes,
            HostSupportCheck hostSupport,
            WireGuardKeyPublisher keyPublisher) {
        this.host = host;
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

    @Activate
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

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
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

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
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

    @Override
    public boolean spansSwarm() {
        return true;
    }

    @Override
    public void validate(NetworkDescription network) {
        OverlayValidator.check(network);
    }

    @Override
    public String ensure(NetworkDescription network) throws InterruptedException {
        return call(() -> {
            OverlayNetwork overlay = dataPlane.ensure(map(), network);
            publishStatus();
            return overlay.name();
        });
    }

    @Override
    public void verify(TaskDescription task) throws InterruptedException {
        long requestTime = System.nanoTime();
        List<String> networks =
                task.networks().stream().map(NetworkConnection::runtimeName).toList();
        Collection<OverlayNetwork> overlays = call(() -> {
            // Tasks that start together share one check.
            if (lastVerified - requestTime < 0) {
                long begin = System.nanoTime();
                if (dataPlane.verifyTaskNetworks(map(), networks)) {
                    lastVerified = begin;
                }
            }
            // Scan now, so that the firewall rules include the task's host ports.
            if (!task.ports().isEmpty()) {
                standalone.scan();
            }
            return dataPlane.overlays();
        });
        taskInterfaces.setUp(task, overlays);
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

    @Override
    public void connected(NetworkDescription network, String taskId) {
        // Tasks that start together share one update of the bridge ports.
        if (joinedNetworks.add(network.id())) {
            thread.execute(() -> {
                joinedNetworks.remove(network.id());
                runStep(map -> dataPlane.onTaskConnected(map, network.id()));
            });
        }
    }

    @Override
    public void release(NetworkDescription network) {
        if (leftSwarm) {
            return;
        }
        try {
            call(() -> {
                dataPlane.release(map(), network.id());
                publishStatus();
                return network;
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public List<String> nameServers(NetworkDescription network) {
        return Optional.ofNullable(map().networks().get(network.id()))
                .flatMap(OverlayNetwork::of)
                .filter(dns::isServed)
                .map(overlay -> overlay.address().hostAddress())
                .stream()
                .toList();
    }

    @Override
    public List<HostPath> check(NetworkDescription network) throws InterruptedException {
        NetworkMap map = map();
        OverlayNetwork overlay = call(() -> dataPlane.overlays().stream()
                .filter(candidate -> candidate.networkId().equals(network.id()))
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        "NETWORK_NOT_HERE",
                        "the network is not set up on this node" + (lastFailure.isEmpty() ? "" : ": " + lastFailure),
                        "")));
        List<String> faults = new ArrayList<>(call(dataPlane::findDrift));
        faults.addAll(call(() -> lastFailure.isEmpty()
                ? List.<String>of()
                : List.of("its overlay networks are not up to date: " + lastFailure)));
        faults.addAll(taskInterfaces.faults(overlay, call(dataPlane::overlays)));
        if (!faults.isEmpty()) {
            int more = faults.size() - 1;
            throw SkepException.state(
                    "NETWORK_BROKEN", faults.get(0) + (more > 0 ? " (and " + more + " more)" : ""), "");
        }
        int mtu = host.mtu(overlay.address()).orElse(0);
        return new ConnectivityCheck(SocketPeerProbe.of(map, overlay), overlay, mtu).checkAll(map);
    }

    /** Removes all overlay networks from this host when the node leaves the swarm. */
    @Override
    public void depart() throws InterruptedException {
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

    private NetworkMap map() {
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

    private void runStep(Step step) {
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
    private void publishStatus() {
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

    private <T> T call(Callable<T> work) throws InterruptedException {
        try {
            return thread.call(work);
        } catch (SkepException e) {
            throw explain(e);
        }
    }

    @Deactivate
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

    private interface Step {
        void run(NetworkMap map) throws InterruptedException;
    }
}
