package org.skep.simulation.host;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.agent.TaskAgent;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.volume.MarkerFile;
import org.skep.agent.volume.NodeVolumes;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.PathIdentity;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.session.Dispatcher;
import org.skep.simulation.time.SimulatedTime;
import org.skep.volume.local.LocalVolumeDriver;

/** A worker's machine, with the faults that a run can give the machine. */
public final class Host {

    public static final String SHARED_PATH = "/mnt/";

    /** A shared directory that is not on a network file system, as for nodes on one machine. */
    public static final String MACHINE_PATH = SHARED_PATH + "machine";

    public static final long NANO_CPUS = 4_000_000_000L;
    public static final long MEMORY_BYTES = 4L << 30;

    public final String name;
    public final int gpus;
    public final SimulatedVolumes volumes;
    public final Set<String> failingServices = new HashSet<>();
    /** The host's own directories, by path. */
    public final Map<String, Data> directories = new HashMap<>();
    /** The directories below {@link #SHARED_PATH} and the volumes of the engine's plug-in, which all hosts share. */
    public Map<String, Data> sharedStorage = new HashMap<>();

    /** The mount point of a second disk. */
    public String diskPath = "/srv";

    public boolean reachesRegistry = true;
    public String nodeId = "";
    public int boots;
    public int maxStartSeconds;
    public int stopSeconds;
    public DataObserver dataObserver;
    public boolean losesNetworkAtBoot;
    public boolean networkBroken;

    final SimulatedTime time;
    final ContainerObserver observer;
    final SimulatedEngine engine = new SimulatedEngine(this);
    Optional<TaskAgent> agent = Optional.empty();

    private final NodeConfig config;
    private final DriverRegistry drivers;
    private Optional<Dispatcher> leader = Optional.empty();
    private boolean partitioned;
    private Optional<Map<String, Data>> unmountedDisk = Optional.empty();

    public Host(String name, int gpus, Path directory, SimulatedTime time, ContainerObserver observer) {
        this.name = name;
        this.gpus = gpus;
        this.time = time;
        this.observer = observer;
        config = new NodeConfig(
                "1.0.0",
                directory.resolve(name),
                name,
                InetSocketAddress.createUnresolved("127.0.0.1", 0),
                NodeConfig.RuntimeChoice.AUTO,
                Optional.of("unix:///simulated"),
                Map.of(),
                NodeConfig.LogLevel.INFO);
        volumes = new SimulatedVolumes(this, directory.resolve(name + "-engine"));
        drivers = new DriverRegistry(config);
        drivers.setRuntime(engine);
        drivers.addNetworkDriver(new SimulatedOverlay(), SimulatedOverlay.PROPERTIES);
        drivers.addVolumeDriver(new LocalVolumeDriver(config), Map.of("skep.driver", "local"));
    }

    public List<Container> working() {
        return engine.containers.values().stream().filter(Container::isWorking).toList();
    }

    /** @param source a path, or the name of a volume */
    public Optional<Data> read(String source) {
        return storage(source).map(all -> all.get(source)).or(() -> volumes.read(source));
    }

    public void write(String source, Data data) {
        storage(source).ifPresentOrElse(all -> all.put(source, data), () -> volumes.write(source, data));
    }

    /** Creates a missing source, as the start of a container does. */
    public Data open(String source) {
        if (read(source).isEmpty()) {
            write(source, Data.empty());
        }
        return read(source).orElseThrow();
    }

    /** @param leavesDirectories whether the root disk has empty directories with the same paths */
    public void unmountDisk(boolean leavesDirectories) {
        Map<String, Data> disk = new HashMap<>(directories);
        disk.keySet().removeIf(path -> !path.startsWith(diskPath));
        unmountedDisk = Optional.of(disk);
        directories.keySet().removeAll(disk.keySet());
        disk.keySet().stream().filter(any -> leavesDirectories).forEach(this::open);
    }

    public void mountDisk() {
        directories.keySet().removeIf(path -> path.startsWith(diskPath));
        directories.putAll(unmountedDisk.orElseThrow());
        unmountedDisk = Optional.empty();
    }

    PathIdentity identify(String path) {
        return new PathIdentity(
                read(path)
                        .map(data -> Integer.toString(System.identityHashCode(data.origin())))
                        .orElse(""),
                path.startsWith(diskPath) && unmountedDisk.isEmpty() ? diskPath : "/");
    }

    private Optional<Map<String, Data>> storage(String source) {
        return source.startsWith(SHARED_PATH) || volumes.ofPlugin.contains(source)
                ? Optional.of(sharedStorage)
                : Optional.of(directories).filter(any -> source.startsWith("/"));
    }

    MarkerFile marker(String volume) throws InterruptedException {
        return new MarkerFile(new NodeVolumes(drivers).directory(volume));
    }

    /** Removes the tags, which the engine permits while containers use the images. */
    public void removeImages() {
        engine.images.clear();
    }

    public boolean isConnected() {
        return agent.isPresent() && !partitioned;
    }

    public String bootId() {
        return name + "-" + boots;
    }

    public void startDaemon() {
        if (agent.isEmpty()) {
            time.bootId = bootId();
            agent = Optional.of(
                    new TaskAgent(config, new SwarmMembership(nodeId, "cluster"), drivers, time, this::report));
            report();
            setLeader(leader);
        }
    }

    public void stopDaemon(boolean leaving) {
        agent.ifPresent(running -> running.close(leaving));
        agent = Optional.empty();
    }

    /** @param orderly whether the programs get SIGTERM after the daemon has stopped, as from systemd */
    public void powerOff(boolean orderly) {
        boolean wasPartitioned = partitioned;
        setPartitioned(partitioned || !orderly);
        stopDaemon(/* leaving= */ false);
        partitioned = wasPartitioned;
        working().forEach(container -> container.end(orderly ? 0 : 255));
        boots++;
        networkBroken |= losesNetworkAtBoot;
    }

    public void setPartitioned(boolean value) {
        partitioned = value;
        setLeader(leader);
    }

    public void setLeader(Optional<Dispatcher> value) {
        leader = value;
        agent.ifPresent(running -> running.session.setDispatcher(leader.filter(any -> !partitioned)));
    }

    private void report() {
        agent.ifPresent(running -> running.session.describe(describe().toBuilder()
                .addAllKeptVolumes(running.keptVolumes.report())
                .build()));
    }

    private NodeDescription describe() {
        NodeDescription.Builder node = NodeDescription.newBuilder()
                .setHostname(name)
                .setBootId(bootId())
                .setSkepVersion(config.version())
                .setFeatureLevel(FeatureLevel.KNOWN)
                .setGivesFiles(true);
        node.getEngineBuilder()
                .putLabels("zone", gpus > 0 ? "a" : "b")
                .addPluginsBuilder()
                .setType("Network")
                .setName("overlay");
        node.getEngineBuilder().addPluginsBuilder().setType("Runtime").setName(engine.name());
        node.getResourcesBuilder().setNanoCpus(NANO_CPUS).setMemoryBytes(MEMORY_BYTES);
        if (gpus > 0) {
            node.getResourcesBuilder()
                    .addGenericBuilder()
                    .getDiscreteResourceSpecBuilder()
                    .setKind("gpu")
                    .setValue(gpus);
        }
        return node.build();
    }
}
