package org.skep.agent.task;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.runtime.AnonymousMount;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.ImageVolumeOptions;
import org.skep.protocol.AnonymousVolume;
import org.skep.protocol.BindMounts;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Task;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.volume.KeptVolume;
import org.skep.protocol.worker.KeptVolumeFile.Entry;
import org.skep.protocol.worker.ReplicaVolume;
import org.skep.protocol.worker.WorkerTask;

/** The anonymous volumes of one task: its volume mounts without a name, and its image's volumes. */
record AnonymousVolumes(WorkerTask record) {

    private static final Driver LOCAL = Driver.newBuilder().setName("local").build();

    /** Returns the volumes by target. A mount without a recorded volume has a volume that is named after the task. */
    Map<String, ReplicaVolume> all() {
        Map<String, ReplicaVolume> all = new TreeMap<>(record.getAnonymousVolumesMap());
        declared().forEach((target, mount) -> all.computeIfAbsent(target, _ -> newVolume(mount)));
        return all;
    }

    /** Returns the name of the volume of any volume mount. */
    String name(Mount mount) {
        return mount.getSource().isEmpty() ? all().get(target(mount)).getName() : mount.getSource();
    }

    /** Returns the anonymous mounts of the task's specification, by target. */
    Map<String, Mount> declared() {
        return mounts().stream()
                .filter(mount -> mount.getType() == Mount.Type.VOLUME
                        && mount.getSource().isEmpty())
                .collect(Collectors.toMap(AnonymousVolumes::target, mount -> mount, (first, second) -> first));
    }

    /** Returns the volumes that this task can get from its predecessor. */
    Map<String, ReplicaVolume> inheritable(WorkerTask predecessor) {
        return generation(record.getTask()) > generation(predecessor.getTask())
                ? Map.of()
                : usable(new AnonymousVolumes(predecessor).all());
    }

    /** Returns the volumes that the task's replica has left on this node. */
    Map<String, ReplicaVolume> returning(List<Entry> oldestFirst) {
        Task task = record.getTask();
        Map<String, ReplicaVolume> volumes = new TreeMap<>();
        oldestFirst.stream()
                .filter(entry -> !isTemporary()
                        && !entry.getVolume().getRenewed()
                        && entry.getVolume().getServiceId().equals(task.getServiceId())
                        && entry.getVolume().getSlot() == task.getSlot()
                        && entry.getGeneration() >= generation(task))
                .forEach(entry -> volumes.put(entry.getVolume().getTarget(), entry.getReplica()));
        return usable(volumes);
    }

    /** Returns the entry of one of the task's volumes in the node's list. */
    Entry toEntry(String target, ReplicaVolume volume) {
        Task task = record.getTask();
        return Entry.newBuilder()
                .setVolume(KeptVolume.newBuilder()
                        .setName(volume.getName())
                        .setServiceId(task.getServiceId())
                        .setSlot(task.getSlot())
                        .setService(task.getServiceAnnotations().getName())
                        .setTarget(target)
                        .setRenewed(volume.getRenewed() || isTemporary())
                        .setNamed(volume.getNamed())
                        .setOfPlugin(!volume.getDriver().getName().equals(LOCAL.getName()))
                        .setTaskIndex(task.getMeta().getCreatedIndex()))
                .setReplica(volume)
                .setGeneration(generation(task))
                .build();
    }

    /** Each run of a job, a step or a one-off command has new volumes. */
    private boolean isTemporary() {
        Task task = record.getTask();
        return task.hasJobIteration()
                || PreStartSteps.isStep(task)
                || task.getServiceAnnotations().containsLabels(Names.ONE_OFF_LABEL);
    }

    private Map<String, ReplicaVolume> usable(Map<String, ReplicaVolume> volumes) {
        Map<String, Mount> declared = declared();
        // A reused container keeps all its mounts.
        boolean resumes = !record.getTask().getResumes().isEmpty();

        volumes.entrySet().removeIf(entry -> {
            Driver driver = driver(declared.getOrDefault(entry.getKey(), Mount.getDefaultInstance()));
            return !driver.equals(entry.getValue().getDriver())
                    || entry.getValue().getRenewed() && !resumes;
        });
        return volumes;
    }

    private Stream<Mount> mountsAbove(String directory) {
        return mounts().stream().filter(mount -> Path.of(directory).startsWith(target(mount)));
    }

    private String describeMountsAbove(String directory) {
        return mountsAbove(directory).map(AnonymousVolumes::describe).sorted().collect(Collectors.joining(","));
    }

    /** Whether the task's source stores the directory, and no task has used the volume with the same mounts. */
    private boolean isReplacedBySource(String target, ReplicaVolume volume) {
        return record.getTask().getNestedVolumesList().contains(target)
                && !declared().containsKey(target)
                && !volume.getUsedBelowList().contains(describeMountsAbove(target));
    }

    ImageVolumeOptions imageVolumeOptions() {
        Task task = record.getTask();
        return new ImageVolumeOptions(
                record.getAnonymousVolumesMap().entrySet().stream()
                        .filter(entry -> !isReplacedBySource(entry.getKey(), entry.getValue()))
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, entry -> entry.getValue().getName())),
                mounts().stream()
                        .filter(AnonymousVolumes::isSource)
                        // Below files that no task writes, an image's volume is the only writable directory.
                        .filter(mount -> !mount.getReadonly()
                                || task.getWrittenTargetsList().contains(target(mount)))
                        .map(AnonymousVolumes::target)
                        .collect(Collectors.toSet()),
                Set.copyOf(task.getNestedVolumesList()),
                mounts().stream()
                        .filter(mount -> task.getUsedTargetsList().contains(target(mount))
                                || record.getUsedMountsList().contains(describe(mount)))
                        .map(AnonymousVolumes::target)
                        .collect(Collectors.toSet()),
                Stream.concat(record.getUsedVolumeTargetsList().stream(), task.getCoveredTargetsList().stream())
                        .collect(Collectors.toSet()));
    }

    /** Records the mounts of a prepared task for its successors. */
    WorkerTask.Builder recordUse(WorkerTask.Builder builder) {
        Set<String> targets = new TreeSet<>(record.getUsedVolumeTargetsList());
        targets.addAll(all().keySet());
        return builder.clearUsedMounts()
                .addAllUsedMounts(
                        mounts().stream().map(AnonymousVolumes::describe).toList())
                .clearUsedVolumeTargets()
                .addAllUsedVolumeTargets(targets);
    }

    private static String describe(Mount mount) {
        return mount.getSource() + ":" + target(mount);
    }

    /**
     * Returns the volumes of the task, according to the runtime's report. Only the image of a volume's first task decides
     * whether the volume is renewed, and a revision without the volume keeps the volume for a rollback.
     */
    Map<String, ReplicaVolume> mounted(List<AnonymousMount> report) {
        Map<String, Mount> declared = declared();
        Map<String, ReplicaVolume> volumes = all();
        volumes.replaceAll((target, volume) ->
                volume.toBuilder().setUnused(!declared.containsKey(target)).build());
        // Docker Compose never renews a volume on its own.
        boolean inProject = record.getTask().getSpec().getContainer().containsLabels(ContainerLabels.PROJECT);
        for (AnonymousMount reported : report) {
            Mount mount = declared.getOrDefault(reported.target(), Mount.getDefaultInstance());
            String name = reported.volumeName().isEmpty()
                    ? volumes.get(reported.target()).getName()
                    : reported.volumeName();
            ReplicaVolume first = ReplicaVolume.newBuilder()
                    .setName(name)
                    .setDriver(driver(mount))
                    .setRenewed(reported.filledByImage()
                            && !mount.getVolumeOptions().getNocopy()
                            && !inProject)
                    .build();
            ReplicaVolume used = Optional.ofNullable(
                            record.getAnonymousVolumesMap().get(reported.target()))
                    .filter(known -> known.getName().equals(name))
                    .map(known -> known.toBuilder().clearUnused().build())
                    .orElse(first);
            volumes.put(reported.target(), withMountsAbove(used, reported.target()));
        }
        return volumes;
    }

    private ReplicaVolume withMountsAbove(ReplicaVolume volume, String target) {
        Set<String> usedBelow = new TreeSet<>(volume.getUsedBelowList());
        usedBelow.add(describeMountsAbove(target));
        Set<String> covered = new TreeSet<>(volume.getCoveredVolumesList());
        mountsAbove(target)
                .max(Comparator.comparingInt(mount -> target(mount).length()))
                .filter(nearest ->
                        nearest.getType() == Mount.Type.VOLUME && isSource(nearest) && !nearest.getReadonly())
                .ifPresent(nearest -> covered.add(nearest.getSource()));
        return volume.toBuilder()
                .clearUsedBelow()
                .addAllUsedBelow(usedBelow)
                .clearCoveredVolumes()
                .addAllCoveredVolumes(covered)
                .build();
    }

    /** Returns the status with the recorded volumes. */
    TaskStatus addTo(TaskStatus status) {
        TaskStatus.Builder builder = status.toBuilder().clearAnonymousVolumes().setReportsAnonymousVolumes(true);
        new TreeMap<>(record.getAnonymousVolumesMap())
                .forEach((target, volume) -> builder.addAnonymousVolumes(AnonymousVolume.newBuilder()
                        .setTarget(target)
                        .setName(volume.getName())
                        .setRenewed(volume.getRenewed())
                        .setUnused(volume.getUnused())
                        .addAllCoveredVolumes(volume.getCoveredVolumesList())));
        return builder.build();
    }

    private List<Mount> mounts() {
        return record.getTask().getSpec().getContainer().getMountsList();
    }

    private static boolean isSource(Mount mount) {
        return mount.getType() == Mount.Type.VOLUME && !mount.getSource().isEmpty()
                || mount.getType() == Mount.Type.BIND && !BindMounts.isSystemPath(mount.getSource());
    }

    private static long generation(Task task) {
        return ContainerLabels.volumeGeneration(task.getSpec().getContainer().getLabelsMap());
    }

    private static String target(Mount mount) {
        return Path.of("/", mount.getTarget()).normalize().toString();
    }

    private static Driver driver(Mount mount) {
        return LOCAL.toBuilder()
                .mergeFrom(mount.getVolumeOptions().getDriverConfig())
                .build();
    }

    /** The name is unique per task and target, and stable across daemon restarts. */
    private ReplicaVolume newVolume(Mount mount) {
        byte[] key = (record.getTask().getId() + mount.getTarget()).getBytes(StandardCharsets.UTF_8);
        return ReplicaVolume.newBuilder()
                .setName(UUID.nameUUIDFromBytes(key).toString().replace("-", ""))
                .setDriver(driver(mount))
                .build();
    }
}
