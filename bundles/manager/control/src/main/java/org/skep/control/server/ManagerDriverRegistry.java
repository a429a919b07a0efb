package org.skep.control.server;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.network.HostNetworking;
import org.skep.api.network.NetworkDriver;
import org.skep.api.volume.VolumeDriver;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Driver;
import org.skep.protocol.VolumeLocations;

/** Tracks the volume and network drivers of this node by name. */
@Component(service = ManagerDriverRegistry.class)
public final class ManagerDriverRegistry {

    private static final String NAME_PROPERTY = "skep.driver";
    private static final String OVERLAY = "overlay";

    private final Map<String, VolumeDriver> volumeDrivers = new TreeMap<>();
    private final Map<String, NetworkDriver> networkDrivers = new TreeMap<>();
    private final List<HostNetworking> hostNetworkingServices = new CopyOnWriteArrayList<>();

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindVolume(VolumeDriver driver, Map<String, Object> properties) {
        add(volumeDrivers, driver, properties);
    }

    void unbindVolume(VolumeDriver driver) {
        remove(volumeDrivers, driver);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void bindNetwork(NetworkDriver driver, Map<String, Object> properties) {
        add(networkDrivers, driver, properties);
    }

    void unbindNetwork(NetworkDriver driver) {
        remove(networkDrivers, driver);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void bindHost(HostNetworking host) {
        hostNetworkingServices.add(host);
    }

    void unbindHost(HostNetworking host) {
        hostNetworkingServices.remove(host);
    }

    public boolean hasVolumeDriver(String name) {
        synchronized (volumeDrivers) {
            return volumeDrivers.containsKey(name);
        }
    }

    public VolumeDriver volume(String name) {
        return get("volume", volumeDrivers, name);
    }

    /**
     * Validates the options of a new volume. If only other nodes have the driver, those nodes validate the options
     * later.
     */
    public void checkVolume(Driver requested) {
        VolumeDriver driver;
        synchronized (volumeDrivers) {
            driver = volumeDrivers.get(
                    requested.getName().isEmpty() ? VolumeLocations.LOCAL_DRIVER : requested.getName());
        }
        if (driver != null) {
            driver.validate(requested.getOptionsMap());
        }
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
        return !hostNetworkingServices.isEmpty() || hasOverlay();
    }

    private boolean hasOverlay() {
        synchronized (networkDrivers) {
            return networkDrivers.containsKey(OVERLAY);
        }
    }

    private static <T> T get(String kind, Map<String, T> drivers, String name) {
        synchronized (drivers) {
            T driver = drivers.get(name);
            if (driver == null) {
                String driverList = drivers.isEmpty()
                        ? "no drivers are installed"
                        : "available drivers: " + String.join(", ", drivers.keySet());
                throw noDriver(kind, name, driverList + "; add a driver with \"plugin install\"");
            }
            return driver;
        }
    }

    private static SkepException noDriver(String kind, String name, String hint) {
        return SkepException.state(
                "NO_SUCH_DRIVER", "no " + kind + " driver \"" + ErrorValues.sanitize(name) + "\" on this node", hint);
    }

    private static <T> void add(Map<String, T> drivers, T driver, Map<String, Object> properties) {
        if (properties.get(NAME_PROPERTY) instanceof String name) {
            synchronized (drivers) {
                drivers.put(name, driver);
            }
        }
    }

    private static <T> void remove(Map<String, T> drivers, T driver) {
        synchronized (drivers) {
            drivers.values().removeIf(known -> known == driver);
        }
    }
}
