package org.skep.control.server;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.network.HostNetworking;
import org.skep.api.network.NetworkDriver;
import org.skep.api.util.DriverTable;
import org.skep.api.volume.VolumeDriver;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Driver;
import org.skep.protocol.Network.Isolation;
import org.skep.protocol.VolumeLocations;

/** Tracks the volume and network drivers of this node by name. */
@Component(service = ManagerDriverRegistry.class)
public final class ManagerDriverRegistry {

    private static final String OVERLAY = "overlay";

    private final DriverTable<VolumeDriver> volumeDrivers = new DriverTable<>();
    private final DriverTable<NetworkDriver> networkDrivers = new DriverTable<>();
    private final Map<NetworkDriver, Map<String, Object>> networkProperties = new ConcurrentHashMap<>();
    private final List<HostNetworking> hostNetworkingServices = new CopyOnWriteArrayList<>();

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindVolume(VolumeDriver driver, Map<String, Object> properties) {
        volumeDrivers.add(driver, properties);
    }

    void unbindVolume(VolumeDriver driver) {
        volumeDrivers.remove(driver);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void bindNetwork(NetworkDriver driver, Map<String, Object> properties) {
        networkProperties.put(driver, properties);
        networkDrivers.add(driver, properties);
    }

    void unbindNetwork(NetworkDriver driver) {
        networkDrivers.remove(driver);
        networkProperties.remove(driver);
    }

    public Isolation isolation(NetworkDriver driver, Set<String> options) {
        Map<String, Object> properties = networkProperties.getOrDefault(driver, Map.of());
        String[] hostOptions = String.valueOf(properties.getOrDefault(NetworkDriver.HOST_OPTIONS, ""))
                .split(",");
        return switch (String.valueOf(properties.get(NetworkDriver.ISOLATED))) {
            case "true" ->
                Stream.of(hostOptions).anyMatch(options::contains) ? Isolation.UNDECLARED : Isolation.ISOLATED;
            case "false" -> Isolation.HOST_ACCESS;
            default -> Isolation.UNDECLARED;
        };
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void bindHost(HostNetworking host) {
        hostNetworkingServices.add(host);
    }

    void unbindHost(HostNetworking host) {
        hostNetworkingServices.remove(host);
    }

    public boolean hasVolumeDriver(String name) {
        return volumeDrivers.get(name).isPresent();
    }

    public VolumeDriver volume(String name) {
        return get("volume", volumeDrivers, name);
    }

    /**
     * Validates the options of a new volume. If only other nodes have the driver, those nodes validate the options
     * later.
     */
    public void checkVolume(Driver requested) {
        volumeDrivers
                .get(requested.getName().isEmpty() ? VolumeLocations.LOCAL_DRIVER : requested.getName())
                .ifPresent(driver -> driver.validate(requested.getOptionsMap()));
    }

    public NetworkDriver network(String name) {
        // If the overlay driver is missing, the host's networking warnings explain why.
        List<String> warnings = hostNetworkingServices.stream()
                .flatMap(host -> host.warnings().stream())
                .toList();
        if (name.equals(OVERLAY) && !hasOverlay() && !warnings.isEmpty()) {
            throw noDriver("network", name, String.join("; ", warnings));
        }
        return get("network", networkDrivers, name);
    }

    /**
     * Whether hosts can serve published ports, through the overlay driver or through the daemon's proxy. The overlay
     * bundle only has to be installed; this host does not have to meet the driver's requirements.
     */
    public boolean supportsRoutingMesh() {
        // The service that reports LAN ranges serves no ports.
        return hostNetworkingServices.stream().anyMatch(host -> host.lanRanges().isEmpty()) || hasOverlay();
    }

    private boolean hasOverlay() {
        return networkDrivers.get(OVERLAY).isPresent();
    }

    private static <T> T get(String kind, DriverTable<T> drivers, String name) {
        return drivers.get(name).orElseThrow(() -> {
            String driverList = drivers.names().isEmpty()
                    ? "no drivers are installed"
                    : "available drivers: " + String.join(", ", drivers.names());
            return noDriver(kind, name, driverList + "; add a driver with \"plugin enable\" or \"plugin install\"");
        });
    }

    private static SkepException noDriver(String kind, String name, String hint) {
        return SkepException.state(
                "NO_SUCH_DRIVER", "no " + kind + " driver \"" + ErrorValues.sanitize(name) + "\" on this node", hint);
    }
}
