package org.skep.agent.support;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.network.HostNetworking;
import org.skep.api.network.NetworkDriver;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.util.DriverTable;
import org.skep.api.volume.VolumeDriver;
import org.skep.protocol.VolumeLocations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the runtime, volume and network drivers of this node. Bundles can register and unregister drivers at any time.
 */
@Component(service = DriverRegistry.class)
public final class DriverRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(DriverRegistry.class);
    private static final Map<NodeConfig.RuntimeChoice, String> CONFIGURED_RUNTIME_NAMES = Map.of(
            NodeConfig.RuntimeChoice.AUTO, "",
            NodeConfig.RuntimeChoice.DOCKER, "docker",
            NodeConfig.RuntimeChoice.PROCESS, "process");

    private final DriverTable<VolumeDriver> volumeDrivers = new DriverTable<>();
    private final Set<String> localDataDrivers = new TreeSet<>();
    private final Set<String> temporaryDataDrivers = new TreeSet<>();
    private final DriverTable<NetworkDriver> networkDrivers = new DriverTable<>();
    private final Set<String> seenNetworkDrivers = new HashSet<>();
    private final Set<HostNetworking> hostNetworkingProviders = new LinkedHashSet<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final boolean hasLocalEngine;
    private NodeRuntime runtime;
    private String runtimeName;

    @Activate
    public DriverRegistry(@Reference NodeConfig config) {
        runtimeName = CONFIGURED_RUNTIME_NAMES.get(config.runtime());
        hasLocalEngine = EngineAddress.of(config).isLocal();
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            target = "(skep.driver=*)")
    public void addVolumeDriver(VolumeDriver driver, Map<String, Object> properties) {
        synchronized (this) {
            add(volumeDrivers, driver, properties);
            temporaryDataDrivers.remove(name(properties));
            if (String.valueOf(properties.get(VolumeDriver.TEMPORARY_DATA)).equals("true")) {
                temporaryDataDrivers.add(name(properties));
            }
            // The options of the driver local decide where its data is.
            if (!temporaryDataDrivers.contains(name(properties))
                    && !String.valueOf(properties.get(VolumeDriver.LOCAL_DATA)).equals("false")
                    && !name(properties).equals(VolumeLocations.LOCAL_DRIVER)) {
                localDataDrivers.add(name(properties));
            } else if (volumeDrivers.get(name(properties)).isPresent()) {
                localDataDrivers.remove(name(properties));
            }
        }
        notifyListeners();
    }

    public void removeVolumeDriver(VolumeDriver driver, Map<String, Object> properties) {
        synchronized (this) {
            volumeDrivers.remove(driver);
        }
        notifyListeners();
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            target = "(skep.driver=*)")
    public void addNetworkDriver(NetworkDriver driver, Map<String, Object> properties) {
        synchronized (this) {
            add(networkDrivers, driver, properties);
            seenNetworkDrivers.add(name(properties));
        }
        notifyListeners();
    }

    public void removeNetworkDriver(NetworkDriver driver, Map<String, Object> properties) {
        synchronized (this) {
            networkDrivers.remove(driver);
        }
        notifyListeners();
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    public void setRuntime(NodeRuntime value) {
        synchronized (this) {
            runtime = value;
            runtimeName = value.name();
        }
        notifyListeners();
    }

    public void unsetRuntime(NodeRuntime value) {
        synchronized (this) {
            if (runtime == value) {
                runtime = null;
            }
        }
        notifyListeners();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addHostNetworking(HostNetworking provider) {
        synchronized (this) {
            hostNetworkingProviders.add(provider);
        }
        notifyListeners();
    }

    void removeHostNetworking(HostNetworking provider) {
        synchronized (this) {
            hostNetworkingProviders.remove(provider);
        }
        notifyListeners();
    }

    private static <T> void add(DriverTable<T> table, T driver, Map<String, Object> properties) {
        table.add(driver, properties);
        if (table.get(name(properties)).isEmpty()) {
            LOG.error(
                    "Cannot use the driver {}: several bundles provide it. Run \"doctor\" for their names.",
                    name(properties));
        }
    }

    public synchronized Optional<VolumeDriver> volumeDriver(String name) {
        return volumeDrivers.get(name);
    }

    public synchronized Optional<NetworkDriver> networkDriver(String name) {
        return networkDrivers.get(name);
    }

    /**
     * Whether a network driver with this name is or was registered. A driver that was registered earlier may be missing
     * only temporarily.
     */
    public synchronized boolean hasSeenNetworkDriver(String name) {
        return seenNetworkDrivers.contains(name);
    }

    public synchronized Optional<NodeRuntime> runtime() {
        return Optional.ofNullable(runtime);
    }

    /** Whether the container engine runs on this host. Tasks on a remote engine survive a reboot of this host. */
    public boolean hasLocalEngine() {
        return hasLocalEngine;
    }

    public synchronized List<HostNetworking> hostNetworkingProviders() {
        return List.copyOf(hostNetworkingProviders);
    }

    /** The status message while no runtime is available. It names the configured or the last registered runtime. */
    public synchronized String missingRuntimeMessage() {
        return runtimeName.isEmpty()
                ? "no runtime driver is available"
                : "runtime driver " + runtimeName + " is not available";
    }

    public synchronized List<String> volumeDriverNames() {
        return volumeDrivers.names();
    }

    /** Includes unregistered drivers, because a task's start may be reported while its driver is being updated. */
    public synchronized List<String> localDataDriverNames() {
        return List.copyOf(localDataDrivers);
    }

    public synchronized List<String> temporaryDataDriverNames() {
        return List.copyOf(temporaryDataDrivers);
    }

    public synchronized List<String> networkDriverNames() {
        return networkDrivers.names();
    }

    /** @return an action that removes the listener */
    public Runnable onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    private void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    private static String name(Map<String, Object> properties) {
        return String.valueOf(properties.get("skep.driver"));
    }
}
