package org.skep.network;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Network;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.network.HostNetworking;
import org.skep.api.network.LanRange;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.swarm.NodeResources;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Watch;
import org.skep.api.util.Threads;
import org.skep.network.LanRangeGrants.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the ranges of this host's macvlan and ipvlan networks in the node description, and waits for the decision of
 * {@link LanRangeController}. Each engine assigns addresses on its own, so overlapping ranges give two tasks one address.
 */
@Component(service = LanRangeReporter.class, immediate = true)
public final class LanRangeReporter {

    private static final Logger LOG = LoggerFactory.getLogger(LanRangeReporter.class);

    private static final Set<String> DRIVERS = Set.of("macvlan", "ipvlan");
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private record Report(Optional<List<LanRange>> lanRanges) implements HostNetworking {
        @Override
        public List<String> warnings() {
            return List.of();
        }
    }

    private final BundleContext context;
    private final DockerClient engine;
    private final String nodeId;
    private final Watch watch;
    private final Thread firstReport;

    /** Orders the reports. */
    private final Object reportLock = new Object();

    private volatile Optional<List<LanRange>> reported = Optional.empty();
    private volatile Runnable unregister = () -> {};

    /** Guarded by this. */
    private List<LanRangeGrants> decisions = List.of();

    @Activate
    public LanRangeReporter(
            BundleContext context,
            @Reference DockerClient engine,
            @Reference SwarmMembership membership,
            @Reference NodeResources resources,
            @Reference NodeRuntime runtime) {
        this.context = context;
        this.engine = engine;
        nodeId = membership.nodeId();
        watch = resources.watch(LanRangeGrants.TYPE, this::receive);
        firstReport = Threads.start("skep-lan-ranges", () -> {
            try {
                while (runtime.name().equals("docker") && !tryReport()) {
                    Thread.sleep(RETRY_DELAY.toMillis());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private synchronized void receive(List<Resource<LanRangeGrants>> all) {
        decisions = all.stream().map(Resource::value).toList();
        notifyAll();
    }

    /**
     * Reports a new network of the engine, and returns when the leader has granted the network's ranges.
     *
     * @throws SkepException if another host uses addresses of a range
     */
    void requireGrant(String name, String engineNetworkId, String driver) throws InterruptedException {
        if (!DRIVERS.contains(driver)) {
            return;
        }
        List<LanRange> ranges = report().stream()
                .filter(range -> range.engineNetworkId().equals(engineNetworkId))
                .toList();
        synchronized (this) {
            while (!isGranted(name, ranges)) {
                wait();
            }
        }
    }

    private boolean isGranted(String name, List<LanRange> ranges) {
        for (LanRangeGrants node : decisions) {
            for (Refusal refusal : node.refused()) {
                if (ranges.contains(refusal.range())) {
                    throw SkepException.state(
                            "NETWORK_RANGE_TAKEN",
                            "cannot set up network " + name + ": this host's range "
                                    + refusal.range().cidr() + " overlaps the range " + refusal.otherCidr()
                                    + " of node " + refusal.otherHostname(),
                            "create this host's configuration network again with another --ip-range");
                }
            }
        }
        return ranges.stream()
                .allMatch(range ->
                        decisions.stream().anyMatch(node -> node.granted().contains(range)));
    }

    /** Releases the ranges of a network that the engine no longer has. */
    void onRemoved(String engineNetworkId) {
        if (reported.isPresent()) {
            synchronized (reportLock) {
                publish(reported.orElseThrow().stream()
                        .filter(range -> !range.engineNetworkId().equals(engineNetworkId))
                        .toList());
            }
        }
    }

    private boolean tryReport() {
        try {
            report();
            return true;
        } catch (RuntimeException e) {
            LOG.debug("Cannot read the ranges of the engine's networks", e);
            return false;
        }
    }

    private List<LanRange> report() {
        synchronized (reportLock) {
            List<LanRange> ranges = engine
                    .listNetworksCmd()
                    .withFilter("label", List.of(DockerNetworks.NODE_LABEL + "=" + nodeId))
                    .exec()
                    .stream()
                    .filter(network -> DRIVERS.contains(network.getDriver()))
                    .flatMap(LanRangeReporter::ranges)
                    .sorted(Comparator.comparing(LanRange::cidr))
                    .toList();
            publish(ranges);
            return ranges;
        }
    }

    /** Without {@code --ip-range}, the engine assigns addresses from the whole subnet. */
    private static Stream<LanRange> ranges(Network network) {
        return Stream.ofNullable(network.getIpam().getConfig())
                .flatMap(List::stream)
                .map(pool -> Optional.ofNullable(pool.getIpRange())
                        .filter(range -> !range.isEmpty())
                        .orElse(pool.getSubnet()))
                .map(cidr -> new LanRange(network.getId(), cidr));
    }

    /** Registers a new service, because that updates the node description immediately. */
    private void publish(List<LanRange> ranges) {
        if (!reported.equals(Optional.of(ranges))) {
            unregister.run();
            reported = Optional.of(ranges);
            unregister = context.registerService(HostNetworking.class, new Report(reported), null)::unregister;
        }
    }

    @Deactivate
    void close() throws InterruptedException {
        watch.close();
        firstReport.interrupt();
        firstReport.join(1000);
        Runnable last = unregister;
        unregister = () -> {};
        last.run();
    }
}
