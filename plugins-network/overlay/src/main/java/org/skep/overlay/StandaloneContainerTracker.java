package org.skep.overlay;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.SwarmNetworks.JoinedContainer;
import org.skep.overlay.ContainerMonitor.StandaloneContainer;
import org.skep.overlay.config.ContainerAddresses;
import org.skep.overlay.config.ContainerAddresses.DnsClient;
import org.skep.overlay.config.MacAddresses;
import org.skep.overlay.config.OverlayNetwork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks and reports the standalone containers on this host's overlay networks. Disconnects a container whose address
 * is outside this host's range, because the swarm may have assigned that address to another container.
 */
final class StandaloneContainerTracker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StandaloneContainerTracker.class);

    /** Delays a scan so that one scan covers containers that start or stop together. */
    private static final Duration DEBOUNCE_DELAY = Duration.ofMillis(100);

    /**
     * The delay of a second scan. The engine sends an event before its container list reflects the change, and on a
     * busy host the first scan can be too early.
     */
    private static final Duration RESCAN_DELAY = Duration.ofSeconds(2);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);

    private final ContainerMonitor engine;
    private final DriverThread thread;
    private final Consumer<List<JoinedContainer>> containerListener;
    private final Consumer<ContainerAddresses> addressListener;
    private final Consumer<String> onTaskContainerReused;
    private volatile List<String> containersWithoutDns = List.of();
    private final AtomicBoolean scanScheduled = new AtomicBoolean();
    private Map<String, OverlayNetwork> overlaysByName = Map.of();
    private Closeable eventSubscription = () -> {};

    /**
     * @param thread runs all the work
     * @param containerListener receives all containers after each scan
     * @param addressListener receives the addresses for the firewall rules after each scan
     * @param onTaskContainerReused see {@link ContainerMonitor#watch}
     */
    StandaloneContainerTracker(
            ContainerMonitor engine,
            DriverThread thread,
            Consumer<List<JoinedContainer>> containerListener,
            Consumer<ContainerAddresses> addressListener,
            Consumer<String> onTaskContainerReused) {
        this.onTaskContainerReused = onTaskContainerReused;
        this.engine = engine;
        this.thread = thread;
        this.containerListener = containerListener;
        this.addressListener = addressListener;
    }

    /** Replaces the subscription to the engine's events, which only a host with an overlay network needs. */
    private void subscribe() {
        close();
        if (overlaysByName.isEmpty()) {
            return;
        }
        try {
            eventSubscription = engine.watch(
                    this::scheduleScan, onTaskContainerReused, () -> thread.schedule(this::subscribe, RETRY_DELAY));
        } catch (SkepException e) {
            LOG.debug("Cannot subscribe to the Docker Engine's events", e);
            thread.schedule(this::subscribe, RETRY_DELAY);
        }
    }

    /** Sets the networks that exist on this host. Call this on the driver thread. */
    void setNetworks(Collection<OverlayNetwork> networks) {
        Map<String, OverlayNetwork> byName =
                networks.stream().collect(Collectors.toMap(OverlayNetwork::name, overlay -> overlay));
        if (!byName.equals(overlaysByName)) {
            boolean firstOrLast = byName.isEmpty() || overlaysByName.isEmpty();
            overlaysByName = byName;
            if (firstOrLast) {
                subscribe();
            }
            scheduleScan();
        }
    }

    void scheduleScan() {
        if (!scanScheduled.getAndSet(true)) {
            thread.schedule(this::scan, DEBOUNCE_DELAY);
            thread.schedule(this::scan, RESCAN_DELAY);
        }
    }

    List<String> warnings() {
        List<String> names = containersWithoutDns;
        return names.isEmpty()
                ? List.of()
                : List.of("container " + names.get(0) + (names.size() > 1 ? " and " + (names.size() - 1) + " more" : "")
                        + " cannot resolve names on overlay networks: with Docker Engine 28 or later, create containers through"
                        + " Skep's API socket, or pass the network's gateway as --dns");
    }

    /** Reads the engine's containers now. Call this on the driver thread. */
    void scan() {
        scanScheduled.set(false);
        try {
            List<JoinedContainer> joined = new ArrayList<>();
            Set<DnsClient> dnsClients = new TreeSet<>(Comparator.comparing(DnsClient::otherAddress));
            Map<String, String> macAddresses = new TreeMap<>();
            List<String> bypassing = new ArrayList<>();
            for (StandaloneContainer container : overlaysByName.isEmpty()
                    ? List.<StandaloneContainer>of()
                    : engine.listStandalone(overlaysByName.keySet())) {
                Map<String, Attachment> networks = validateAttachments(container);
                if (!networks.isEmpty()) {
                    joined.add(new JoinedContainer(container.id(), container.name(), container.hostname(), networks));
                    container.otherAddresses().forEach(address -> dnsClients.add(dnsClient(address, networks)));
                    macAddresses.putAll(container.macAddresses());
                    if (container.bypassesDns()) {
                        bypassing.add(container.name());
                    }
                }
            }
            containerListener.accept(List.copyOf(joined));
            // A MAC address that equals the derived address needs no rewrite rule.
            macAddresses
                    .entrySet()
                    .removeIf(entry -> Cidr.parseIpv4(entry.getKey())
                            .filter(address -> MacAddresses.of(address).equals(entry.getValue()))
                            .isPresent());
            containersWithoutDns = List.copyOf(bypassing);
            Set<String> proxied = overlaysByName.isEmpty() ? Set.of() : engine.proxiedPorts(overlaysByName.keySet());
            addressListener.accept(new ContainerAddresses(dnsClients, macAddresses, proxied));
        } catch (SkepException e) {
            LOG.debug("Cannot list the containers on overlay networks", e);
        }
    }

    private DnsClient dnsClient(String otherAddress, Map<String, Attachment> networks) {
        OverlayNetwork overlay = overlaysByName.values().stream()
                .filter(network -> networks.containsKey(network.networkId()))
                .min(Comparator.comparing(OverlayNetwork::name))
                .orElseThrow();
        Cidr overlayAddress = networks.get(overlay.networkId())
                .address()
                .flatMap(Cidr::parseIpv4)
                .orElseThrow();
        return new DnsClient(otherAddress, overlayAddress.hostAddress());
    }

    /** Returns the valid attachments by network ID, and disconnects the container from the other networks. */
    private Map<String, Attachment> validateAttachments(StandaloneContainer container) {
        Map<String, Attachment> valid = new HashMap<>();
        container.networks().forEach((name, attachment) -> {
            OverlayNetwork overlay = overlaysByName.get(name);
            Optional<String> outOfRangeAddress = Stream.of(attachment.address(), attachment.ipv6Address())
                    .flatMap(Optional::stream)
                    .filter(address -> !overlay.isInContainerRange(address))
                    .findFirst();
            if (outOfRangeAddress.isEmpty()) {
                valid.put(overlay.networkId(), attachment);
            } else {
                LOG.warn(
                        "Disconnecting container {} from network {}: {}",
                        container.name(),
                        name,
                        overlay.containerRange()
                                .map(range -> "its address " + outOfRangeAddress.get() + " is not in " + range
                                        + overlay.ipv6ContainerRange()
                                                .map(ipv6Range -> " or " + ipv6Range.toExpandedString())
                                                .orElse("")
                                        + ", this host's range for standalone containers")
                                .orElse("the network is not attachable"));
                engine.disconnect(container.id(), name);
            }
        });
        return valid;
    }

    @Override
    public void close() {
        try {
            eventSubscription.close();
        } catch (IOException e) {
            LOG.debug("Cannot close the Docker Engine's event stream", e);
        }
    }
}
