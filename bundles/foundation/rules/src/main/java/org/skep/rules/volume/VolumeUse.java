package org.skep.rules.volume;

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
import org.skep.protocol.BindMounts;
import org.skep.protocol.HostPaths;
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
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.Dependents;
import org.skep.rules.SpecsInUse;
import org.skep.store.View;
import org.skep.template.task.TaskTemplates;

/** Relates volumes and host paths to the tasks and services that mount them, also through templated names. */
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
        return name(task, mount)
                .flatMap(name -> view.volumes()
                        .named(name)
                        .filter(volume -> Names.of(volume).equals(name)));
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

    /**
     * Returns the record of the mount's host path or named volume. A volume with {@code o=bind} stands for its path.
     * System paths, and paths that differ between the tasks of a slot, have no record.
     */
    public Optional<Volume> record(Task task, Mount mount) {
        Optional<Volume> volume = isNamed(mount) ? volume(task, mount) : Optional.empty();
        Optional<String> path = mount.getType() == Mount.Type.BIND
                ? name(task, mount).filter(name -> isStable(mount) && name.startsWith("/"))
                : volume.flatMap(found -> HostPaths.device(found.getSpec().getDriver()));
        return path.filter(name -> !BindMounts.isSystemPath(name))
                .map(name -> view.volumes().get(HostPaths.id(name)).orElseGet(() -> HostPaths.newRecord(name)))
                .or(() -> volume);
    }

    public boolean uses(Task task, Volume volume) {
        return task.getSpec().getContainer().getMountsList().stream().anyMatch(mount -> refersTo(task, mount, volume));
    }

    private boolean refersTo(Task task, Mount mount, Volume volume) {
        return volume.hasHostPath()
                ? record(task, mount).map(Volume::getId).equals(Optional.of(volume.getId()))
                : isNamed(mount) && name(task, mount).equals(Optional.of(Names.of(volume)));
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
                        .tasks(target(volume)).stream()
                                .filter(task -> VolumeLocations.find(volume, task.getNodeId())
                                        .isPresent()));
        Map<String, Task> found = new LinkedHashMap<>();
        candidates.filter(task -> uses(task, volume)).forEach(task -> found.put(task.getId(), task));
        return List.copyOf(found.values());
    }

    /** Returns the services that may mount the volume, now or after a rollback. */
    public List<Service> candidates(Volume volume) {
        return new Dependents(view).services(target(volume));
    }

    private Dependents.Target target(Volume volume) {
        return new Dependents.Target(Stream.concat(
                        Stream.of(volume),
                        view.volumes().by(VolumeIndexes.BY_DEVICE).get(Names.of(volume)))
                .flatMap(each -> Dependents.Target.of(each).keys().stream())
                .toList());
    }

    /** Returns the mounts of the service that may name the volume. */
    private static Stream<Mount> possibleMounts(Service service, Volume volume) {
        if (volume.hasHostPath()) {
            return service.getSpec().getTask().getContainer().getMountsList().stream();
        }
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
        return users(service, volume).findAny().isPresent();
    }

    /** @param task a sample task of the service that mounts the volume */
    public record User(Task task, Mount mount) {}

    /** Returns each mount of the volume in the current specifications of services. */
    public Stream<User> users(Volume volume) {
        return candidates(volume).stream().flatMap(service -> users(service, volume));
    }

    private Stream<User> users(Service service, Volume volume) {
        return possibleMounts(service, volume)
                .flatMap(mount -> (isTemplate(mount)
                                ? possibleTasks(service, volume)
                                : Stream.of(sampleTask(service, 1)))
                        .filter(task -> refersTo(task, mount, volume))
                        .limit(1)
                        .map(task -> new User(task, mount)));
    }

    /** Returns a task without a node, as the service would create the task now. */
    public static Task sampleTask(Service service, long slot) {
        return Task.newBuilder()
                .setServiceId(service.getId())
                .setServiceAnnotations(service.getSpec().getAnnotations())
                .setSpec(service.getSpec().getTask())
                .setSlot(slot)
                .build();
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
                .flatMap(slot -> nodeIds.stream()
                        .map(nodeId -> sampleTask(service, slot).toBuilder()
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

    /** Returns whether a task has run, or may have run, on its node. */
    public static boolean hasStarted(Task task) {
        return switch (task.getStatus().getState()) {
            case STARTING, RUNNING, COMPLETE, FAILED -> true;
            default -> task.getStatus().hasRunningSince();
        };
    }

    /** Returns the task's sources of the kind {@link MountKind#ON_NODE} that have current data on the node. */
    public List<Volume> ownVolumes(Task task, String nodeId) {
        return volumesOn(nodeId, task, source -> source.kind() == MountKind.ON_NODE);
    }

    /** Returns the sources on the node without which the task does not start. */
    public List<Volume> neededVolumes(Task task, String nodeId) {
        return volumesOn(nodeId, task, Source::isRequired);
    }

    private List<Volume> volumesOn(String nodeId, Task task, Predicate<Source> filter) {
        return new Sources(view)
                .of(task).stream()
                        .filter(filter)
                        .map(Source::volume)
                        .filter(volume -> VolumeLocations.isCurrentOn(volume, nodeId))
                        .distinct()
                        .toList();
    }

    /** Returns the name of a service that cannot follow the volume if the volume's data leaves the node. */
    public Optional<String> findFixedUser(Volume volume, String nodeId) {
        Stream<String> separate = tasks(volume).stream()
                .filter(task -> isActive(task) && Dependents.mayRun(task))
                .filter(task -> new Sources(view)
                        .of(task).stream()
                                .anyMatch(source -> source.volume().getId().equals(volume.getId())
                                        && source.kind() == MountKind.PER_NODE))
                .map(Sources::serviceName);
        Stream<String> withOwnRecord = users(volume)
                .map(user -> Sources.serviceName(user.task()))
                .filter(name -> VolumeLocations.records(volume).stream()
                        .anyMatch(record -> !record.getNodeId().equals(nodeId) && record.containsServices(name)))
                .filter(name -> VolumeLocations.inUseOn(volume, nodeId)
                        .filter(record -> record.containsServices(name))
                        .isEmpty());
        return Stream.concat(separate, withOwnRecord).findFirst();
    }

    /** Returns the volume and the sources that must be on the same node, because a task requires them together. */
    public List<Volume> movingTogether(Volume volume, String nodeId) {
        List<Volume> group = new ArrayList<>(List.of(volume));
        for (int i = 0; i < group.size(); i++) {
            Volume member = group.get(i);
            // A stopped service must also find all its volumes on one node, but its host paths block no move.
            Stream<Volume> ofStopped = users(member)
                    .map(user -> neededVolumes(user.task(), nodeId))
                    .filter(needed -> needed.contains(member) && VolumeLocations.isTracked(member))
                    .flatMap(needed -> needed.stream().filter(VolumeLocations::isTracked));
            Stream<Volume> ofActive = tasks(member).stream()
                    .filter(VolumeUse::isActive)
                    .flatMap(task -> neededVolumes(task, nodeId).stream());
            Stream.concat(ofActive, ofStopped)
                    .filter(other -> !group.contains(other))
                    .distinct()
                    .toList()
                    .forEach(group::add);
        }
        return List.copyOf(group);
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
        for (Mount mount : task.getSpec().getContainer().getMountsList()) {
            Optional<Volume> held = volume(task, mount)
                    .filter(volume -> isNamed(mount) && VolumeLocations.stopsTasks(volume))
                    .or(() -> record(task, mount).filter(VolumeLocations::stopsTasks));
            if (held.isPresent()) {
                return held;
            }
        }
        return Optional.empty();
    }
}
