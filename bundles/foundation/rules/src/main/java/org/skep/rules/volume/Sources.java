package org.skep.rules.volume;

import java.util.List;
import java.util.Optional;
import org.skep.protocol.BindMounts;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.HostPathUse;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.Slots;
import org.skep.store.View;

/** Finds the sources of a task, and decides whether each is on one node, separate on each node, or shared. */
public record Sources(View view) {
    public List<Source> of(Task task) {
        List<Mount> mounts = task.getSpec().getContainer().getMountsList();
        return mounts.isEmpty()
                ? List.of()
                : mounts.stream().flatMap(mount -> find(task, mount).stream()).toList();
    }

    public Optional<Source> find(Task task, Mount mount) {
        return new VolumeUse(view)
                .record(task, mount)
                .map(volume -> new Source(mount, volume, classify(task, mount), mayStartEmpty(task, volume)));
    }

    /** Determines where the data of a task's mount is. */
    public MountKind classify(Task task, Mount mount) {
        Optional<Volume> volume = new VolumeUse(view).record(task, mount);
        if (volume.filter(Volume::hasHostPath).isPresent()) {
            return classifyPath(task, mount, volume.get());
        }
        if (!VolumeUse.isNamed(mount)) {
            return BindMounts.holdsData(mount) ? MountKind.PER_NODE : MountKind.NO_DATA;
        }
        Driver driver = volume.map(VolumeLocations::driver)
                .orElse(mount.getVolumeOptions().getDriverConfig());
        if (driver.getOptionsOrDefault("type", "").equals("tmpfs")
                || !VolumeLocations.isTracked(driver)
                        && view.nodes().all().stream()
                                .anyMatch(node -> node.getDescription()
                                        .getTemporaryDataDriversList()
                                        .contains(driver.getName()))) {
            return MountKind.NO_DATA;
        }
        return VolumeLocations.isTracked(driver) || hasLocalData(driver, volume)
                ? localKind(task, mount, volume.orElse(Volume.getDefaultInstance()))
                : MountKind.SHARED;
    }

    /** Returns whether a plug-in's driver has local data. While no node has the driver, the record shows that. */
    public boolean hasLocalData(Driver driver, Optional<Volume> volume) {
        List<NodeDescription> nodes =
                view.nodes().all().stream().map(Node::getDescription).toList();
        return nodes.stream().anyMatch(node -> node.getLocalDataDriversList().contains(driver.getName()))
                || volume.filter(VolumeLocations::hasDriverData).isPresent()
                        && nodes.stream()
                                .flatMap(node -> node.getEngine().getPluginsList().stream())
                                .noneMatch(plugin -> plugin.getType().equals("Volume")
                                        && plugin.getName().equals(driver.getName()));
    }

    private MountKind classifyPath(Task task, Mount mount, Volume record) {
        if (mount.getReadonly()
                && !hasWriter(record)
                && !hasRemovedWriter(task, record)
                && !followsNestedWriter(task, record)) {
            return MountKind.NO_DATA;
        }
        return storage(task, record) == HostPathUse.Storage.LOCAL ? localKind(task, mount, record) : MountKind.SHARED;
    }

    private boolean followsNestedWriter(Task task, Volume record) {
        HostPathUse use = record.getHostPath().getUsesMap().get(task.getServiceId());
        return !isGlobal(task) && (use == null || use.getFollowsNestedWriters()) && hasNestedWriter(task, record);
    }

    /** A service that has made its mount read-only no longer counts, although its next task has yet to start. */
    private boolean hasRemovedWriter(Task task, Volume record) {
        Volume.Builder others = record.toBuilder();
        others.getHostPathBuilder().addPassiveServices(serviceName(task));
        return !isGlobal(task) && NestedPaths.isWritten(others.build());
    }

    /** Returns whether a parent or a subdirectory of the path has data on one node, or will have such data. */
    private boolean hasNestedWriter(Task task, Volume record) {
        NestedPaths nested = new NestedPaths(view);
        return !nested.writtenRecords(record).isEmpty()
                || nested.users(record)
                        .filter(user -> !user.mount().getReadonly()
                                && !isGlobal(user.task())
                                && !user.task().getServiceId().equals(task.getServiceId()))
                        .anyMatch(user -> new VolumeUse(view)
                                .record(user.task(), user.mount())
                                .filter(other -> !mayStartEmpty(user.task(), other) && !hasSlots(user.task(), other))
                                .isPresent());
    }

    /** Returns whether the service's tasks run only on the recorded node of the mount. */
    boolean isRequired(VolumeUse.User user) {
        return find(user.task(), user.mount()).filter(Source::isRequired).isPresent();
    }

    /** Returns whether a service that is not global writes to the source. */
    boolean hasWriter(Volume volume) {
        return new VolumeUse(view)
                .users(volume)
                .anyMatch(user -> !user.mount().getReadonly() && !isGlobal(user.task()));
    }

    /** A path counts as local until a node reports otherwise. */
    public static HostPathUse.Storage storage(Task task, Volume record) {
        if (VolumeLocations.current(record).stream()
                .anyMatch(location -> location.getDirectory().getNetwork())) {
            return HostPathUse.Storage.NETWORK;
        }
        HostPathUse.Storage found = record.getHostPath()
                .getUsesOrDefault(task.getServiceId(), HostPathUse.getDefaultInstance())
                .getStorage();
        return found == HostPathUse.Storage.UNKNOWN ? HostPathUse.Storage.LOCAL : found;
    }

    private MountKind localKind(Task task, Mount mount, Volume volume) {
        if (isGlobal(task) || !VolumeUse.isStable(mount)) {
            return MountKind.PER_NODE;
        }
        if (new VolumeUse(view).isSingleSlot(task, mount)) {
            return MountKind.ON_NODE;
        }
        if (mayStartEmpty(task, volume) || hasSlots(task, volume)) {
            return MountKind.PER_NODE;
        }
        return volume.getSingleNode() ? MountKind.ON_NODE : firstKind(task, volume);
    }

    /** Only the first assignment depends on other services. {@link SourceRecords} stores the result. */
    private MountKind firstKind(Task task, Volume volume) {
        boolean isShared = hasNestedWriter(task, volume)
                || new VolumeUse(view)
                        .users(volume)
                        .map(VolumeUse.User::task)
                        .anyMatch(other ->
                                !isGlobal(other) && !other.getServiceId().equals(task.getServiceId()));
        return isShared ? MountKind.ON_NODE : MountKind.PER_NODE;
    }

    /** Returns whether the task's service has started with separate data on each node. */
    static boolean hasSlots(Task task, Volume volume) {
        return VolumeLocations.inUse(volume).stream()
                .anyMatch(location -> location.getServicesOrDefault(serviceName(task), Slots.getDefaultInstance())
                                .getNumbersCount()
                        > 0);
    }

    private boolean mayStartEmpty(Task task, Volume volume) {
        return volume.getSpec().getRelocate() == RelocatePolicy.EMPTY
                || volume.hasHostPath()
                        && spec(task).map(BindMounts::mayStartEmpty).orElse(true);
    }

    public boolean isGlobal(Task task) {
        return spec(task)
                .filter(spec -> spec.hasGlobal() || spec.hasGlobalJob())
                .isPresent();
    }

    /** Returns whether the task can write data that outlasts the task. */
    public boolean writesData(Task task, Mount mount) {
        return !mount.getReadonly() && classify(task, mount) != MountKind.NO_DATA;
    }

    public boolean writesData(Task task) {
        return task.getSpec().getContainer().getMountsList().stream().anyMatch(mount -> writesData(task, mount));
    }

    /** Returns whether the task has reported an anonymous volume that passes to a replacement on the same node. */
    public static boolean hasAnonymousData(Task task) {
        return task.getStatus().getAnonymousVolumesList().stream().anyMatch(volume -> !volume.getRenewed());
    }

    /** Records name services, because a record outlasts the service. */
    public static String serviceName(Task task) {
        return task.getServiceAnnotations().getName();
    }

    private Optional<ServiceSpec> spec(Task task) {
        return view.services().get(task.getServiceId()).map(Service::getSpec);
    }
}
