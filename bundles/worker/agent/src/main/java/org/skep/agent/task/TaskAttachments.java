package org.skep.agent.task;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.support.InterruptibleWork;
import org.skep.agent.volume.KeptVolumeStore;
import org.skep.agent.volume.NodeVolumes;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeVolume;
import org.skep.api.text.FailureText;
import org.skep.api.util.KeyedLock;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;
import org.skep.daemon.SwarmBundles.Drivers;
import org.skep.protocol.Mount;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.worker.WorkerTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mounts the volumes and attaches the networks of tasks through drivers, and releases those resources. All methods may
 * block. A resource is added to the task's record before the driver acquires the resource, and is removed from the
 * record after the release, so a daemon crash leaks nothing.
 */
public final class TaskAttachments {

    private static final Logger LOG = LoggerFactory.getLogger(TaskAttachments.class);
    private static final String DEFAULT_VOLUME_DRIVER = "local";

    /** Stands for the volume path or network name in the task's record while the driver call is in progress. */
    static final String PENDING = "";

    /** Stands for the path of a volume that the engine mounts by name. */
    private static final String IN_ENGINE = "engine";

    /** A task releases its volumes shortly after it has reported its end. */
    private static final Duration DETACH_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration DETACH_POLL_INTERVAL = Duration.ofMillis(20);

    private final DriverRegistry drivers;
    private final NodeVolumes volumes;
    private final VolumeOwnership volumeOwnership;
    private final TaskNetworks networks;
    private final ReplicaVolumeTracker replicaVolumes;
    private final DriverCallTracker calls = new DriverCallTracker();

    /** Serializes driver calls for the same volume. */
    private final KeyedLock locks = new KeyedLock();

    private final Map<String, Set<String>> taskIdsByVolume = new ConcurrentHashMap<>();

    /** @param awaitingDrivers whether the daemon has just started, so that more drivers may yet register */
    public TaskAttachments(
            DriverRegistry drivers, SwarmNetworks networks, KeptVolumeStore kept, BooleanSupplier awaitingDrivers) {
        this.drivers = drivers;
        this.volumes = new NodeVolumes(drivers);
        this.replicaVolumes = new ReplicaVolumeTracker(volumes, calls, kept);
        this.volumeOwnership = new VolumeOwnership(drivers);
        this.networks = new TaskNetworks(drivers, networks, calls, awaitingDrivers);
    }

    /** Registers a task from a previous daemon run as a user of its volumes and networks. */
    public void restore(WorkerTask record) {
        Task task = record.getTask();
        volumeMounts(task).stream()
                .filter(mount -> record.containsVolumePaths(mount.getTarget()))
                .forEach(mount ->
                        users(taskIdsByVolume, volume(record, mount).name()).add(task.getId()));
        networks.restore(record);
    }

    /**
     * Mounts all volumes and attaches all networks of the task. Idempotent.
     *
     * @throws DependencyUnavailableException if a driver is missing, or this host has no address on a network yet
     * @throws SkepException if a driver fails
     */
    void attach(TaskRecord record) throws InterruptedException {

        Task task = record.task();
        for (Mount mount : volumeMounts(task)) {
            try (DriverCallTracker.Scope call = beginCall(record, mount, "mount");
                    KeyedLock.Handle lock =
                            locks.lock(volume(record.content(), mount).name())) {
                checkData(task, mount);
                if (attachFromEngine(record, mount)) {
                    continue;
                }
                VolumeDriver driver = volumeDriver(mount);
                users(taskIdsByVolume, volume(record.content(), mount).name()).add(task.getId());
                if (!record.content().containsVolumePaths(mount.getTarget())) {
                    record.update(builder -> builder.putVolumePaths(mount.getTarget(), PENDING));
                }
                Path path = DriverErrorMapper.call(
                        "volume driver " + driverName(mount),
                        "mount volume " + volume(record.content(), mount).name(),
                        () -> driver.mount(volume(record.content(), mount), task.getId()));
                volumeOwnership.chownIfNew(path, task);
                record.update(builder -> builder.putVolumePaths(mount.getTarget(), path.toString()));
            }
        }
        networks.attach(record);
    }

    SourceInspector sources() {
        return new SourceInspector(drivers, volumes);
    }

    private DriverCallTracker.Scope beginCall(TaskRecord record, Mount mount, String verb) {
        return calls.begin(
                record.task(),
                "volume driver " + driverName(mount) + " to " + verb + " volume "
                        + volume(record.content(), mount).name(),
                () -> drivers.volumeDriver(driverName(mount)));
    }

    private void checkData(Task task, Mount mount) throws InterruptedException {
        if (!mount.getSource().isEmpty()
                && VolumeLocations.isTracked(mount.getVolumeOptions().getDriverConfig())
                && task.getStatus().getState().getNumber() < TaskState.RUNNING_VALUE) {
            volumes.beforeTask(mount.getSource(), task.getRequiredVolumesList().contains(mount.getSource()));
        }
    }

    /** Returns whether the engine provides the mount's volume. */
    private boolean attachFromEngine(TaskRecord record, Mount mount) throws InterruptedException {
        VolumeDescription volume = volume(record.content(), mount);
        boolean inUse = taskIdsByVolume.containsKey(volume.name());
        if (!isInEngine(record.content(), mount) && !volumes.usesEngine(driverName(mount), volume, inUse)) {
            return false;
        }
        String path = mount.getVolumeOptions().getSubpath().isEmpty()
                ? IN_ENGINE
                : volumes.directoryForSubpath(runtimeVolume(record.content(), mount))
                        .map(Path::toString)
                        .orElse(IN_ENGINE);
        users(taskIdsByVolume, volume.name()).add(record.task().getId());
        record.update(builder -> builder.putVolumePaths(mount.getTarget(), path));
        return true;
    }

    static boolean isInEngine(WorkerTask record, Mount mount) {
        return record.getVolumePathsOrDefault(mount.getTarget(), PENDING).equals(IN_ENGINE);
    }

    static RuntimeVolume runtimeVolume(WorkerTask record, Mount mount) {
        Mount.VolumeOptions options = mount.getVolumeOptions();
        return new RuntimeVolume(
                volume(record, mount).name(),
                driverName(mount),
                options.getDriverConfig().getOptionsMap(),
                options.getLabelsMap());
    }

    /**
     * Releases the volumes and networks whose drivers are available.
     *
     * @return whether everything is released
     * @throws SkepException if a driver is temporarily unavailable
     */
    boolean detach(TaskRecord record) throws InterruptedException {
        Task task = record.task();
        for (Mount mount : volumeMounts(task)) {
            if (record.content().containsVolumePaths(mount.getTarget())) {
                var driver = drivers.volumeDriver(driverName(mount));
                boolean inEngine = isInEngine(record.content(), mount);
                if (inEngine || driver.isPresent()) {
                    try (DriverCallTracker.Scope call = beginCall(record, mount, "unmount");
                            KeyedLock.Handle lock =
                                    locks.lock(volume(record.content(), mount).name())) {
                        if (!inEngine) {
                            release(() -> driver.get().unmount(volume(record.content(), mount), task.getId()));
                        }
                        removeUser(
                                taskIdsByVolume, volume(record.content(), mount).name(), task);
                    }
                    record.update(builder -> builder.removeVolumePaths(mount.getTarget()));
                }
            }
        }
        networks.detach(record);
        return record.content().getVolumePathsCount() == 0 && record.content().getNetworkNamesCount() == 0;
    }

    /**
     * Deletes a volume's local data on this host, unless tasks use the volume.
     *
     * @param external whether to delete an engine volume that Skep did not create
     * @return the IDs of the tasks that use the volume; empty if no task prevented the deletion
     */
    Set<String> deleteVolumeIfUnused(String driverName, VolumeDescription volume, boolean external)
            throws InterruptedException {
        return withUsers(volume.name(), users -> {
            if (users.isEmpty()) {
                volumes.delete(driverName, volume, external);
            }
            return users;
        });
    }

    DriverCallTracker calls() {
        return calls;
    }

    ReplicaVolumeTracker replicaVolumes() {
        return replicaVolumes;
    }

    TaskNetworks networks() {
        return networks;
    }

    public NodeVolumes volumes() {
        return volumes;
    }

    /**
     * Runs the action while no task can attach to the volume.
     *
     * @param action receives the IDs of the tasks that use the volume
     */
    public <T> T withUsers(String volume, UsersAction<T> action) throws InterruptedException {
        try (KeyedLock.Handle lock = locks.lock(volume)) {
            return action.run(Set.copyOf(taskIdsByVolume.getOrDefault(volume, Set.of())));
        }
    }

    public interface UsersAction<T> {
        T run(Set<String> taskIds) throws InterruptedException;
    }

    /**
     * Runs the action while no task on this node uses the volume or can attach to it.
     *
     * @throws SkepException {@code IN_USE} if a task or a running container uses the volume
     */
    public <T> T whileUnused(String volume, InterruptibleWork.Work<T> action) throws InterruptedException {
        long start = System.nanoTime();
        while (taskIdsByVolume.containsKey(volume) && System.nanoTime() - start < DETACH_TIMEOUT.toNanos()) {
            Thread.sleep(DETACH_POLL_INTERVAL.toMillis());
        }
        return withUsers(volume, tasks -> {
            Collection<String> users = tasks.isEmpty() ? volumes.runningContainers(volume) : tasks;
            if (!users.isEmpty()) {
                throw SkepException.state(
                        ErrorCodes.IN_USE,
                        "volume " + volume + " is in use by " + (tasks.isEmpty() ? "container " : "task ")
                                + String.join(", ", users),
                        "");
            }
            return action.run();
        });
    }

    /** Whether all volumes and networks of the task are attached. */
    static boolean isAttached(WorkerTask record) {
        return volumeMounts(record.getTask()).stream().allMatch(mount -> isMounted(record, mount))
                && record.getTask().getNetworksList().stream()
                        .map(NetworkAttachment::getNetwork)
                        .allMatch(network -> TaskNetworks.hasNetwork(record, network.getId())
                                || record.getHostPorts() && network.getSpec().getIngress());
    }

    static boolean isMounted(WorkerTask record, Mount mount) {
        return !record.getVolumePathsOrDefault(mount.getTarget(), PENDING).equals(PENDING);
    }

    private VolumeDriver volumeDriver(Mount mount) {
        String name = driverName(mount);
        return drivers.volumeDriver(name)
                .orElseThrow(() -> new DependencyUnavailableException("no volume driver " + name));
    }

    private static List<Mount> volumeMounts(Task task) {
        return task.getSpec().getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.VOLUME)
                .toList();
    }

    private static String driverName(Mount mount) {
        String name = mount.getVolumeOptions().getDriverConfig().getName();
        return name.isEmpty() ? DEFAULT_VOLUME_DRIVER : name;
    }

    private static VolumeDescription volume(WorkerTask record, Mount mount) {
        return new VolumeDescription(
                new AnonymousVolumes(record).name(mount),
                mount.getVolumeOptions().getDriverConfig().getOptionsMap());
    }

    static Set<String> users(Map<String, Set<String>> all, String resourceName) {
        return all.computeIfAbsent(resourceName, name -> ConcurrentHashMap.newKeySet());
    }

    /** Removes a task from the users of a volume or network, and returns whether no users remain. */
    static boolean removeUser(Map<String, Set<String>> all, String resourceName, Task task) {
        return all.computeIfPresent(resourceName, (name, users) -> {
                    users.remove(task.getId());
                    return users.isEmpty() ? null : users;
                })
                == null;
    }

    interface ReleaseCall {
        void run() throws InterruptedException;
    }

    /**
     * Runs a driver call that releases a resource. Rethrows temporary errors and interrupts, so that the caller
     * retries. Permanent errors are only logged.
     */
    static void release(ReleaseCall call) throws InterruptedException {
        try {
            call.run();
        } catch (RuntimeException | LinkageError e) {
            if (e instanceof SkepException known && known.code().equals(RuntimeDriver.UNAVAILABLE)) {
                throw e;
            }
            LOG.warn("cannot release a volume or network of a task: {}", FailureText.describe(e.toString(), "node ps"));
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    public static boolean usesAny(Task task, Drivers names) {
        return volumeMounts(task).stream().map(TaskAttachments::driverName).anyMatch(names.volume()::contains)
                || task.getNetworksList().stream()
                        .map(attachment -> TaskNetworks.driverName(attachment.getNetwork()))
                        .anyMatch(names.network()::contains);
    }

    static List<String> volumeNames(WorkerTask record) {
        return volumeMounts(record.getTask()).stream()
                .map(mount -> volume(record, mount).name())
                .toList();
    }
}
