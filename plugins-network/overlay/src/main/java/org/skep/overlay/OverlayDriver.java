package org.skep.overlay;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.transport.DockerHttpClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
import org.skep.api.runtime.TaskDescription;
import org.skep.overlay.check.ConnectivityCheck;
import org.skep.overlay.check.HostSupportCheck;
import org.skep.overlay.check.SocketPeerProbe;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.host.LinuxHostSystem;
import org.skep.overlay.host.Sandboxes;
import org.skep.overlay.link.TaskInterfaceCheck;
import org.skep.overlay.routing.PolicyRouting;
import org.skep.overlay.wireguard.WireGuardKeyPublisher;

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

    private final HostSystem host;
    private final OverlayReconciler reconciler;
    private final DriverThread thread = new DriverThread();
    private final DnsServerBinding dns = new DnsServerBinding();
    private final DataPlane dataPlane;
    private final TaskInterfaceCheck taskInterfaces;

    /** The IDs of the networks that tasks have joined since their bridge ports were last configured. */
    private final Set<String> joinedNetworks = ConcurrentHashMap.newKeySet();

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
        reconciler =
                new OverlayReconciler(host, bridges, containers, sandboxes, hostSupport, keyPublisher, thread, dns);
        dataPlane = reconciler.dataPlane();
        taskInterfaces = reconciler.taskInterfaces();
    }

    @Activate
    void start() {
        reconciler.start();
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setSwarm(SwarmNetworks networks) {
        reconciler.setSwarm(networks);
    }

    void unsetSwarm(SwarmNetworks networks) {
        reconciler.unsetSwarm(networks);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setNameServer(NameServer server) {
        reconciler.setNameServer(server);
    }

    void unsetNameServer(NameServer server) {
        reconciler.unsetNameServer(server);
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
        return reconciler.call(() -> {
            OverlayNetwork overlay = dataPlane.ensure(reconciler.map(), network);
            reconciler.publishStatus();
            return overlay.name();
        });
    }

    @Override
    public void verify(TaskDescription task) throws InterruptedException {
        long requestTime = System.nanoTime();
        List<String> networks =
                task.networks().stream().map(NetworkConnection::runtimeName).toList();
        Collection<OverlayNetwork> overlays = reconciler.call(() -> {
            // Tasks that start together share one check.
            if (lastVerified - requestTime < 0) {
                long begin = System.nanoTime();
                if (dataPlane.verifyTaskNetworks(reconciler.map(), networks)) {
                    lastVerified = begin;
                }
            }
            // Scan now, so that the firewall rules include the task's host ports.
            if (!task.ports().isEmpty()) {
                reconciler.standalone().scan();
            }
            return dataPlane.overlays();
        });
        taskInterfaces.setUp(task, overlays);
    }

    @Override
    public void connected(NetworkDescription network, String taskId) {
        // Tasks that start together share one update of the bridge ports.
        if (joinedNetworks.add(network.id())) {
            thread.execute(() -> {
                joinedNetworks.remove(network.id());
                reconciler.runStep(map -> dataPlane.onTaskConnected(map, network.id()));
            });
        }
    }

    @Override
    public void release(NetworkDescription network) {
        if (reconciler.hasLeftSwarm()) {
            return;
        }
        try {
            reconciler.call(() -> {
                dataPlane.release(reconciler.map(), network.id());
                reconciler.publishStatus();
                return network;
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public List<String> nameServers(NetworkDescription network) {
        return Optional.ofNullable(reconciler.map().networks().get(network.id()))
                .flatMap(OverlayNetwork::of)
                .filter(dns::isServed)
                .map(overlay -> overlay.address().hostAddress())
                .stream()
                .toList();
    }

    @Override
    public List<HostPath> check(NetworkDescription network) throws InterruptedException {
        NetworkMap map = reconciler.map();
        OverlayNetwork overlay = reconciler.call(() -> dataPlane.overlays().stream()
                .filter(candidate -> candidate.networkId().equals(network.id()))
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        "NETWORK_NOT_HERE",
                        "the network is not set up on this node"
                                + (reconciler.lastFailure().isEmpty() ? "" : ": " + reconciler.lastFailure()),
                        "")));
        List<String> faults = new ArrayList<>(reconciler.call(dataPlane::findDrift));
        faults.addAll(reconciler.call(() -> reconciler.lastFailure().isEmpty()
                ? List.<String>of()
                : List.of("its overlay networks are not up to date: " + reconciler.lastFailure())));
        faults.addAll(taskInterfaces.faults(overlay, reconciler.call(dataPlane::overlays)));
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
        reconciler.depart();
    }

    @Deactivate
    void close() throws InterruptedException {
        reconciler.close();
    }
}
