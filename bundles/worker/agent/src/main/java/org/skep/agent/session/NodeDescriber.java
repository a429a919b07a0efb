package org.skep.agent.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.agent.network.HostNetworkingDescriber;
import org.skep.agent.support.BootId;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.support.HostId;
import org.skep.api.network.SwarmNetworks.JoinedContainer;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.NodeCredentials;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RuntimeInfo;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.daemon.NodeAddresses;
import org.skep.daemon.RoleChangeError;
import org.skep.protocol.AccessFiles;
import org.skep.protocol.EngineDescription;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.GenericResource;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.Platform;
import org.skep.protocol.PluginDescription;
import org.skep.protocol.Resources;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.upgrade.HostVersion;
import org.skep.protocol.volume.KeptVolume;
import org.skep.template.task.TaskTemplates;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the description of this node. While the engine is unavailable, the description keeps the engine's last known
 * values, because tasks would be evicted if the node's resources vanished briefly.
 */
public final class NodeDescriber {

    private static final Logger LOG = LoggerFactory.getLogger(NodeDescriber.class);

    /** Listing images is slow on some engines, and each change of the list is a Raft write of the node object. */
    private static final Duration IMAGE_LIST_PERIOD = Duration.ofMinutes(5);

    private final NodeConfig config;
    private final DriverRegistry drivers;
    private final Supplier<List<JoinedContainer>> containers;
    private final BooleanSupplier hasTmpfs;
    private final Supplier<List<HostPlugin>> pluginStatuses;
    private volatile long pluginSwitches;
    private final Supplier<HostVersion> upgradeStatus;
    private final InstantSource clock;
    private final DiskUsage disk;
    private final RuntimeHealth health = new RuntimeHealth(RuntimeHealth::measureFreeBytes);
    private final AtomicReference<NodeCredentials> credentials = new AtomicReference<>();
    private final AtomicReference<RoleChangeError> roleChangeError = new AtomicReference<>();
    private final String bootId = BootId.read();
    private final String hostId;
    private final TlsInfoCache tls = new TlsInfoCache();
    private final HostNetworkingDescriber networking = new HostNetworkingDescriber();
    private volatile Optional<RuntimeInfo> lastInfo = Optional.empty();
    private List<String> engineVolumeDrivers = List.of();
    private List<String> localImages = List.of();
    private Instant nextImageList = Instant.MIN;
    private boolean runtimeUnavailable;
    private volatile Map<String, String> volumeProblems = Map.of();
    private volatile Supplier<List<KeptVolume>> keptVolumes = List::of;

    /**
     * @param containers the standalone containers of this host on overlay networks
     * @param hasTmpfs whether this host can store files in memory
     * @param pluginStatuses the status of the swarm's plug-ins on this node
     * @param upgradeStatus the upgrade status of this node
     */
    public NodeDescriber(
            NodeConfig config,
            DriverRegistry drivers,
            Supplier<List<JoinedContainer>> containers,
            BooleanSupplier hasTmpfs,
            Supplier<List<HostPlugin>> pluginStatuses,
            Supplier<HostVersion> upgradeStatus) {
        this(config, drivers, containers, hasTmpfs, pluginStatuses, upgradeStatus, InstantSource.system());
    }

    public NodeDescriber(
            NodeConfig config,
            DriverRegistry drivers,
            Supplier<List<JoinedContainer>> containers,
            BooleanSupplier hasTmpfs,
            Supplier<List<HostPlugin>> pluginStatuses,
            Supplier<HostVersion> upgradeStatus,
            InstantSource clock) {
        this.clock = clock;
        this.config = config;
        this.hostId = HostId.loadOrCreate(config);
        this.drivers = drivers;
        this.containers = containers;
        this.hasTmpfs = hasTmpfs;
        this.pluginStatuses = pluginStatuses;
        this.upgradeStatus = upgradeStatus;
        this.disk = DiskUsage.of(() -> Stream.concat(Stream.of(config.stateDir()), dataDirectories().stream()));
    }

    public void set(NodeCredentials value) {
        credentials.set(value);
    }

    /** @return whether these were the current credentials */
    public boolean unset(NodeCredentials value) {
        return credentials.compareAndSet(value, null);
    }

    public void set(NodeAddresses value) {
        networking.set(value);
    }

    public void unset(NodeAddresses value) {
        networking.unset(value);
    }

    public void set(RoleChangeError value) {
        roleChangeError.set(value);
    }

    public void unset(RoleChangeError value) {
        roleChangeError.compareAndSet(value, null);
    }

    public void setPluginSwitches(long switches) {
        pluginSwitches = switches;
    }

    public void setKeptVolumes(Supplier<List<KeptVolume>> volumes) {
        keptVolumes = volumes;
    }

    public void setVolumeProblems(Map<String, String> problems) {
        volumeProblems = problems;
    }

    /** May block during a request to the engine. */
    public synchronized NodeDescription describe() {
        Optional<NodeRuntime> runtime = drivers.runtime();
        runtime.flatMap(this::queryRuntime).ifPresent(info -> lastInfo = Optional.of(info));
        if (!runtimeUnavailable) {
            runtime.ifPresent(this::queryVolumeDrivers);
            runtime.ifPresent(this::queryLocalImages);
        }
        RuntimeInfo info = lastKnown();
        EngineDescription.Builder engine = EngineDescription.newBuilder()
                .setEngineVersion(info.version())
                .putAllLabels(info.labels())
                .putAllLabels(config.labels());
        runtime.ifPresent(present -> engine.addPlugins(plugin("Runtime", present.name())));
        addAll(
                engine,
                "Volume",
                Stream.concat(drivers.volumeDriverNames().stream(), engineVolumeDrivers.stream())
                        .distinct()
                        .toList());
        addAll(engine, "Network", drivers.networkDriverNames());
        addAll(engine, "Log", info.logDrivers());
        NodeDescription.Builder description = NodeDescription.newBuilder();
        tls.of(credentials.get()).ifPresent(description::setTlsInfo);
        Optional.ofNullable(roleChangeError.get())
                .map(RoleChangeError::line)
                .ifPresent(description::setRoleChangeError);
        disk.percent().ifPresent(description::setDiskUsedPercent);
        runtime.ifPresent(present -> description.setProblem(
                health.check(present.name(), !runtimeUnavailable, dataDirectories(), clock.instant())));
        // gives_files means that the node can deliver secrets and configs.
        return description
                .setHostname(config.hostname())
                .setPlatform(Platform.newBuilder().setOs(info.os()).setArchitecture(info.architecture()))
                .setResources(Resources.newBuilder()
                        .setNanoCpus(info.nanoCpus())
                        .setMemoryBytes(info.memoryBytes())
                        .addAllGeneric(generic(info)))
                .setEngine(engine)
                .setNetworking(networking.describe(drivers.hostNetworkingProviders(), containers.get()))
                .setGivesFiles(hasTmpfs.getAsBoolean())
                .setPluginSwitches(pluginSwitches)
                .addAllPlugins(pluginStatuses.get())
                .setSkepVersion(config.version())
                .setFeatureLevel(FeatureLevel.KNOWN)
                .setNextVersion(upgradeStatus.get())
                .setBootId(bootId)
                .setHostId(hostId)
                .putAllVolumeProblems(volumeProblems)
                .addAllKeptVolumes(keptVolumes.get())
                .addAllLocalDataDrivers(drivers.localDataDriverNames())
                .addAllTemporaryDataDrivers(drivers.temporaryDataDriverNames())
                .addAllLocalImages(localImages)
                .addAllLocalUsers(localUsers())
                .setHeapBytes(Runtime.getRuntime().maxMemory())
                .build();
    }

    /** This node's values for task templates. Does not wait for {@link #describe}, which queries the engine. */
    public TaskTemplates.NodeFields templateValues() {
        RuntimeInfo info = lastKnown();
        return new TaskTemplates.NodeFields(config.hostname(), info.os(), info.architecture());
    }

    private List<SwarmUser> localUsers() {
        AccessFiles files = new AccessFiles(config.stateDir());
        try {
            return files.localUsers().stream()
                    .flatMap(name -> files.readLocalUser(name).stream())
                    .toList();
        } catch (IOException e) {
            LOG.debug("cannot list the local users", e);
            return List.of();
        }
    }

    private List<Path> dataDirectories() {
        return drivers.runtime()
                .map(runtime -> runtime.driver().dataDirectories())
                .orElse(List.of());
    }

    private RuntimeInfo lastKnown() {
        return lastInfo.orElseGet(NodeDescriber::hostInfo);
    }

    /**
     * Lists the node's generic resources. For each kind of resource, this node's configuration overrides the engine's.
     */
    private List<GenericResource> generic(RuntimeInfo info) {
        List<org.skep.api.runtime.GenericResource> all = new ArrayList<>(config.genericResources());
        Set<String> configuredKinds = config.genericResources().stream()
                .map(org.skep.api.runtime.GenericResource::kind)
                .collect(Collectors.toSet());
        info.genericResources().stream()
                .filter(resource -> !configuredKinds.contains(resource.kind()))
                .forEach(all::add);
        return all.stream().map(NodeDescriber::generic).toList();
    }

    private static GenericResource generic(org.skep.api.runtime.GenericResource resource) {
        GenericResource.Builder generic = GenericResource.newBuilder();
        if (resource.name().isEmpty()) {
            generic.getDiscreteResourceSpecBuilder().setKind(resource.kind()).setValue(resource.amount());
        } else {
            generic.getNamedResourceSpecBuilder().setKind(resource.kind()).setValue(resource.name());
        }
        return generic.build();
    }

    private Optional<RuntimeInfo> queryRuntime(NodeRuntime runtime) {
        try {
            RuntimeInfo info = runtime.driver().info();
            if (runtimeUnavailable) {
                LOG.info("the {} runtime is available again", runtime.name());
            }
            runtimeUnavailable = false;
            return Optional.of(info);
        } catch (RuntimeException | LinkageError e) {
            if (!runtimeUnavailable) {
                LOG.warn("{}; new tasks cannot start", e.getMessage());
            }
            runtimeUnavailable = true;
            return Optional.empty();
        }
    }

    private void queryVolumeDrivers(NodeRuntime runtime) {
        try {
            Optional<RuntimeVolumes> volumes = runtime.driver().volumes();
            engineVolumeDrivers = volumes.isPresent() ? volumes.get().drivers() : List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("cannot list the engine's volume drivers", e);
        }
    }

    private void queryLocalImages(NodeRuntime runtime) {
        Instant now = clock.instant();
        if (now.isBefore(nextImageList)) {
            return;
        }
        nextImageList = now.plus(IMAGE_LIST_PERIOD);
        try {
            localImages = runtime.driver().localImages().stream().sorted().toList();
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("cannot list the engine's images", e);
        }
    }

    private static void addAll(EngineDescription.Builder engine, String type, List<String> names) {
        names.forEach(name -> engine.addPlugins(plugin(type, name)));
    }

    private static PluginDescription plugin(String type, String name) {
        return PluginDescription.newBuilder().setType(type).setName(name).build();
    }

    /** Describes the host from the JVM and the kernel. Used until a runtime driver has responded. */
    private static RuntimeInfo hostInfo() {
        String architecture = System.getProperty("os.arch");
        return new RuntimeInfo(
                "",
                System.getProperty("os.name").toLowerCase(java.util.Locale.ROOT),
                architecture.equals("amd64") ? "x86_64" : architecture,
                Runtime.getRuntime().availableProcessors() * 1_000_000_000L,
                totalMemory());
    }

    private static long totalMemory() {
        try {
            return Files.readAllLines(Path.of("/proc/meminfo")).stream()
                    .filter(line -> line.startsWith("MemTotal:"))
                    .map(line -> line.replaceAll("\\D", ""))
                    .mapToLong(kib -> Long.parseLong(kib) << 10)
                    .findFirst()
                    .orElse(0);
        } catch (IOException e) {
            LOG.debug("no /proc/meminfo", e);
            return 0;
        }
    }
}
