package org.skep.store.volume;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.placement.BindMounts;
import org.skep.protocol.placement.PublishedPorts;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.Dependents;
import org.skep.store.SpecsInUse;
import org.skep.store.View;
import org.skep.template.task.TaskTemplates;

/** Relates volumes to the tasks and services that mount them, also through templated names. */
public record VolumeUse(View view) {
    private static final String TEMPLATE_START = "{{";

    /** Matches the template fields that differ between the tasks of a slot. */
    private static final Pattern TASK_SPECIFIC = Pattern.compile("\\.Node|\\.Task\\.(ID|Name)");

    private static final Pattern NUMBER_AHEAD = Pattern.compile("(?=([0-9]{1,7}))");

    public static boolean isNamed(Mount mount) {
        return mount.getType() == Mount.Type.VOLUME && !mount.getSource().isEmpty();
    }

    public static boolean isTemplate(Mount mount) {
        return mount.getSource().contains(TEMPLATE_START);
    }

    /** Returns whether the mount names the same volume for every task of a slot, on every node. */
    public static boolean isStable(Mount mount) {
        return !isTemplate(mount) || !TASK_SPECIFIC.matcher(mount.getSource()).find();
    }

    /** Returns the mounts of named volumes. */
    public static List<Mount> mounts(TaskSpec spec) {
        List<Mount> all = spec.getContainer().getMountsList();
        return all.isEmpty() ? all : all.stream().filter(VolumeUse::isNamed).toList();
    }

    /** Returns the name of the mount's volume; empty if the name depends on a node and the task has none. */
    public Optional<String> name(Task task, Mount mount) {
        if (!isTemplate(mount)) {
            return Optional.of(mount.getSource());
        }
        if (task.getNodeId().isEmpty() && !isStable(mount)) {
            return Optional.empty();
        }
        NodeDescription node = view.nodes()
                .get(task.getNodeId())
                .orElse(Node.getDefaultInstance())
                .getDescription();
        TaskTemplates.NodeFields nodeFields = new TaskTemplates.NodeFields(
                node.getHostname(),
                node.getPlatform().getOs(),
                node.getPlatform().getArchitecture());
        try {
            return Optional.of(TaskTemplates.expandVolumeName(task, nodeFields, mount.getSource()))
                    .filter(name -> !name.isEmpty());
        } catch (SkepException e) {
            // The node rejects the task with the same error.
            return Optional.empty();
        }
    }

    /** The store finds a name regardless of case, but the nodes keep separate data for each spelling. */
    public Optional<Volume> volume(Task task, Mount mount) {
        return name(task, mount).flatMap(name -> view.volumes().named(name).filter(volume -> Names.of(volume)
                .equals(name)));
    }

    public List<Volume> volumes(Task task) {
        List<Mount> mounts = mounts(task.getSpec());
        return mounts.isEmpty()
                ? List.of()
                : mounts.stream()
                        .flatMap(mount -> volume(task, mount).stream())
                        .distinct()
                        .toList();
    }

    public boolean uses(Task task, Volume volume) {
        return mounts(task.getSpec()).stream()
                .anyMatch(mount ->
                        name(task, mount).filter(Names.of(volume)::equals).isPresent());
    }

    /** Returns the tasks that mount the volume, including ended tasks. */
    public List<Task> tasks(Volume volume) {
        // The second part adds the tasks of removed services and of earlier specifications.
        Stream<Task> candidates = Stream.concat(
                candidates(volume).stream()
                        .filter(service ->
                                possibleMounts(service, volume).findAny().isPresent())
                        .flatMap(service -> view.tasks().allOfService(service.getId()).stream()),
                new Dependents(view)
                        .tasks(Dependents.Target.of(volume)).stream()
                                .filter(task -> VolumeLocations.find(volume, task.getNodeId())
                                        .isPresent()));
        Map<String, Task> found = new LinkedHashMap<>();
        candidates.filter(task -> uses(task, volume)).forEach(task -> found.put(task.getId(), task));
        return List.copyOf(found.values());
    }

    /** Returns the services that may mount the volume, now or after a rollback. */
    public List<Service> candidates(Volume volume) {
        return new Dependents(view).services(Dependents.Target.of(volume));
    }

    /** Returns the mounts of the service that may name the volume. */
    private static Stream<Mount> possibleMounts(Service service, Volume volume) {
        String name = Names.of(volume);
        return mounts(service.getSpec().getTask()).stream().filter(mount -> {
            TaskTemplates.FixedStart start = TaskTemplates.fixedStart(Names.of(service), mount.getSource());
            return start.complete() ? name.equals(start.text()) : name.startsWith(start.text());
        });
    }

    /**
     * Returns whether a task of the service would mount the volume. A service that is scaled to 0 keeps the templated
     * volumes of all slots; other services give up the volumes of the slots above their number of replicas.
     */
    public boolean isMountedBy(Service service, Volume volume) {
        return possibleMounts(service, volume).anyMatch(mount -> possibleTasks(service, volume)
                .anyMatch(task -> name(task, mount).equals(Optional.of(Names.of(volume)))));
    }

    /** Returns a sample task for each slot and node that the volume's name may have been expanded for. */
    public static Stream<Task> possibleTasks(Service service, Volume volume) {
        long replicas = service.getSpec().getReplicated().getReplicas();
        List<String> nodeIds = Stream.concat(
                        Stream.of(""), volume.getLocationsList().stream().map(VolumeLocation::getNodeId))
                .toList();
        // The tasks of global services have slot 0.
        return Stream.concat(Stream.of(0L), numbersIn(Names.of(volume)))
                .filter(slot -> replicas == 0 || slot <= replicas)
                .distinct()
                .flatMap(slot -> nodeIds.stream().map(nodeId -> Task.newBuilder()
                        .setServiceId(service.getId())
                        .setServiceAnnotations(service.getSpec().getAnnotations())
                        .setSlot(slot)
                        .setNodeId(nodeId)
                        .build()));
    }

    /** Includes the parts of each number, because a template may have digits next to the slot. */
    private static Stream<Long> numbersIn(String name) {
        return NUMBER_AHEAD
                .matcher(name)
                .results()
                .map(match -> match.group(1))
                .flatMap(digits -> IntStream.rangeClosed(1, digits.length())
                        .mapToObj(end -> Long.valueOf(digits.substring(0, end))));
    }

    /** Returns the tasks that are assigned to a node, have not ended, and mount the volume. */
    public List<Task> liveTasks(Volume volume) {
        return tasks(volume).stream().filter(VolumeUse::isLive).toList();
    }

    public static boolean isLive(Task task) {
        int state = task.getStatus().getState().getNumber();
        return state >= TaskState.ASSIGNED_VALUE && state <= TaskState.RUNNING_VALUE;
    }

    public static boolean isActive(Task task) {
        return task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE;
    }

    /** Returns whether no other slot of the task's service mounts the same volume. */
    public boolean isSingleSlot(Task task, Mount mount) {
        return isStable(mount)
                && view.services()
                        .get(task.getServiceId())
                        .map(Service::getSpec)
                        .filter(spec -> spec.hasReplicated() || spec.hasReplicatedJob())
                        .filter(spec -> spec.getReplicated().getReplicas() <= 1
                                        && spec.getReplicatedJob().getTotalCompletions() <= 1
                                || isTemplate(mount) && mount.getSource().contains(".Task.Slot"))
                        .isPresent();
    }

    /** Determines where the data of a task's mount is. */
    public MountKind classify(Task task, Mount mount) {
        if (mount.getType() == Mount.Type.BIND) {
            return BindMounts.holdsData(mount) ? directoryKind(task, mount) : MountKind.NO_DATA;
        }
        Optional<Volume> volume = isNamed(mount) ? volume(task, mount) : Optional.empty();
        Driver driver = volume.map(VolumeLocations::driver)
                .orElse(mount.getVolumeOptions().getDriverConfig());
        if (!isNamed(mount) || driver.getOptionsOrDefault("type", "").equals("tmpfs")) {
            return MountKind.NO_DATA;
        }
        if (boundDirectory(task, mount).isPresent()) {
            return mount.getReadonly() ? MountKind.NO_DATA : directoryKind(task, mount);
        }
        if (!VolumeLocations.isTracked(driver)
                && volume.filter(VolumeLocations::hasDriverData).isEmpty()) {
            return MountKind.SHARED;
        }
        return isSingleSlot(task, mount)
                        || volume.filter(found -> isStable(mount) && followsOwner(task, found))
                                .isPresent()
                ? MountKind.ON_NODE
                : MountKind.PER_NODE;
    }

    private MountKind directoryKind(Task task, Mount mount) {
        return isGlobal(task) || !isStable(mount) ? MountKind.PER_NODE : MountKind.ON_NODE;
    }

    /** Returns the host path of a volume that was declared with {@code o=bind}. */
    Optional<String> boundDirectory(Task task, Mount mount) {
        Driver driver = volume(task, mount)
                .map(volume -> volume.getSpec().getDriver())
                .orElse(mount.getVolumeOptions().getDriverConfig());
        return Optional.of(driver.getOptionsOrDefault("device", ""))
                .filter(path -> path.startsWith("/")
                        && !path.contains(TEMPLATE_START)
                        && driver.getOptionsOrDefault("type", "").equals("none"));
    }

    boolean isGlobal(Task task) {
        return view.services()
                .get(task.getServiceId())
                .map(Service::getSpec)
                .filter(spec -> spec.hasGlobal() || spec.hasGlobalJob())
                .isPresent();
    }

    /** Replicas that can share a node need the only copy of a volume that a single slot of another service writes. */
    private boolean followsOwner(Task task, Volume volume) {
        return VolumeLocations.current(volume).size() == 1
                && view.services()
                        .get(task.getServiceId())
                        .map(Service::getSpec)
                        .filter(spec -> spec.hasReplicated()
                                && spec.getTask().getPlacement().getMaxReplicas() == 0
                                && PublishedPorts.onHost(spec.getEndpoint().getPortsList())
                                        .isEmpty())
                        .isPresent()
                && otherWriters(volume, task).anyMatch(service -> possibleMounts(service, volume)
                        .anyMatch(mount -> isSingleSlot(
                                Task.newBuilder().setServiceId(service.getId()).build(), mount)));
    }

    /** Returns whether the task can write data that outlasts the task. */
    public boolean writesData(Task task, Mount mount) {
        return !mount.getReadonly() && classify(task, mount) != MountKind.NO_DATA;
    }

    public boolean writesData(Task task) {
        return task.getSpec().getContainer().getMountsList().stream().anyMatch(mount -> writesData(task, mount));
    }

    /** Returns whether a service other than the task's service mounts the volume. */
    public boolean isUsedByOtherService(Volume volume, Task task) {
        return otherServices(volume, task).findAny().isPresent();
    }

    /** Readers do not change who owns the data. */
    public boolean isWrittenByOtherService(Volume volume, Task task) {
        return otherWriters(volume, task).findAny().isPresent();
    }

    private Stream<Service> otherWriters(Volume volume, Task task) {
        return otherServices(volume, task)
                .filter(service -> possibleMounts(service, volume).anyMatch(mount -> !mount.getReadonly()));
    }

    private Stream<Service> otherServices(Volume volume, Task task) {
        return candidates(volume).stream()
                .filter(service -> !service.getId().equals(task.getServiceId()) && isMountedBy(service, volume));
    }

    /** Returns the task's volumes of the kind {@link MountKind#ON_NODE}, whether or not they have data yet. */
    public List<Volume> ownVolumes(Task task) {
        return mounts(task.getSpec()).stream()
                .filter(mount -> classify(task, mount) == MountKind.ON_NODE)
                .flatMap(mount -> volume(task, mount).stream())
                .distinct()
                .toList();
    }

    /** Returns the task's own volumes that have current data on the node. */
    public List<Volume> ownVolumes(Task task, String nodeId) {
        return ownVolumes(task).stream()
                .filter(volume -> VolumeLocations.isCurrentOn(volume, nodeId))
                .toList();
    }

    /** Returns the name of a service that cannot follow the volume if the volume's data leaves the node. */
    public Optional<String> findFixedUser(Volume volume, String nodeId) {
        Predicate<String> hasOtherCopy = id -> !id.equals(nodeId) && VolumeLocations.isCurrentOn(volume, id);
        Stream<String> running = tasks(volume).stream()
                .filter(task -> isActive(task) && Dependents.mayRun(task))
                .filter(task ->
                        !ownVolumes(task).contains(volume) || isLive(task) && hasOtherCopy.test(task.getNodeId()))
                .map(task -> task.getServiceAnnotations().getName());
        // A service keeps its own copy while its task is stopped.
        Stream<String> recorded = candidates(volume).stream()
                .filter(service -> isMountedBy(service, volume)
                        && service.getUsedSourcesList().stream()
                                .anyMatch(used -> used.getSource().equals(Names.of(volume))
                                        && hasOtherCopy.test(used.getNodeId())))
                .map(Names::of);
        return Stream.concat(running, recorded).findFirst();
    }

    /**
     * Returns the volume and the volumes that must be on the same node, because a task mounts them together. Volumes
     * with the policy {@code empty} are left out.
     */
    public List<Volume> movingTogether(Volume volume, String nodeId) {
        List<Volume> group = new ArrayList<>(List.of(volume));
        for (int i = 0; i < group.size(); i++) {
            tasks(group.get(i)).stream()
                    .filter(VolumeUse::isActive)
                    .flatMap(task -> ownVolumes(task, nodeId).stream())
                    .filter(other -> other.getSpec().getRelocate() != RelocatePolicy.EMPTY && !group.contains(other))
                    .distinct()
                    .toList()
                    .forEach(group::add);
        }
        return List.copyOf(group);
    }

    /** Returns the volumes on the node without which the task does not start. */
    public List<Volume> neededVolumes(Task task, String nodeId) {
        return ownVolumes(task, nodeId).stream()
                .filter(volume -> volume.getSpec().getRelocate() != RelocatePolicy.EMPTY)
                .toList();
    }

    /**
     * Returns the task as its replacement would be. An update that changes only the placement keeps a task whose node
     * still fits, so a running task may have an earlier specification than its service.
     */
    public Task replacement(Task task) {
        return view.services()
                .get(task.getServiceId())
                .filter(service -> !PreStartSteps.isStep(task))
                .map(service -> task.toBuilder()
                        .setSpec(SpecsInUse.revisionOf(task, service).getSpec().getTask())
                        .build())
                .orElse(task);
    }

    /** Returns whether the task has not ended, but must stop for an operation on one of its volumes. */
    public boolean mustStop(Task task) {
        return isLive(task) && findHold(task).isPresent();
    }

    /** Returns a volume of the task that keeps tasks stopped. */
    public Optional<Volume> findHold(Task task) {
        for (Volume volume : volumes(task)) {
            if (VolumeLocations.stopsTasks(volume)) {
                return Optional.of(volume);
            }
        }
        return Optional.empty();
    }
}
