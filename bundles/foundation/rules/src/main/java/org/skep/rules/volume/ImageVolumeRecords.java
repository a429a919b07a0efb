package org.skep.rules.volume;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.skep.protocol.AnonymousVolume;
import org.skep.protocol.CoveredDirectories;
import org.skep.protocol.HostPaths;
import org.skep.protocol.ImageName;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Records the facts that make an image's {@code VOLUME} part of the source above that volume. */
public final class ImageVolumeRecords {
    private ImageVolumeRecords() {}

    /** Returns the task with what earlier tasks have recorded in its sources. */
    public static Task addTo(Task task, View view) {
        Task.Builder result = task.toBuilder();
        for (Source source : new Sources(view).of(task)) {
            String prefix = source.name() + "/";
            List<String> nested = Stream.concat(
                            source.volume().getNestedVolumesList().stream(),
                            new NestedPaths(view)
                                    .writtenRecords(source.volume()).stream()
                                            .map(Names::of)
                                            .filter(path -> path.startsWith(prefix))
                                            .map(path -> path.substring(prefix.length())))
                    .map(directory -> target(source) + "/" + directory)
                    .toList();
            result.addAllNestedVolumes(nested);
            List<CoveredDirectories> uses = earlierUses(task, source.volume(), view);
            if (!uses.isEmpty()) {
                result.addUsedTargets(target(source));
                uses.stream()
                        .flatMap(use -> use.getPathsList().stream())
                        .distinct()
                        .forEach(directory -> result.addCoveredTargets(target(source) + "/" + directory));
            }
            if (source.mount().getReadonly() && (!nested.isEmpty() || hasWriter(source, view))) {
                result.addWrittenTargets(target(source));
            }
        }
        return result.build();
    }

    /** Returns whether a source of the task has a directory that a node must show in place of an image's volume. */
    public static boolean hasStoredVolumes(Task task, View view) {
        return task.getSpec().getContainer().getMountsList().stream()
                .flatMap(mount -> new VolumeUse(view).record(task, mount).stream())
                .anyMatch(volume -> volume.getNestedVolumesCount() > 0);
    }

    private static boolean hasWriter(Source source, View view) {
        return source.kind() != MountKind.NO_DATA
                && (source.isPath() || source.volume().getWritten() || new Sources(view).hasWriter(source.volume()));
    }

    static void update(Transaction tx, Task task) {
        for (String target : task.getStatus().getNestedVolumesList()) {
            new Sources(tx)
                    .of(task).stream()
                            .filter(source -> target.startsWith(target(source) + "/"))
                            .max(Comparator.comparingInt(
                                    source -> target(source).length()))
                            .filter(source -> !source.mount().getReadonly())
                            .ifPresent(source -> add(
                                    tx,
                                    source.volume(),
                                    target.substring(target(source).length() + 1)));
        }
        if (isRegular(task) && task.getStatus().getReportsAnonymousVolumes()) {
            task.getSpec()
                    .getContainer()
                    .getMountsList()
                    .forEach(mount -> new VolumeUse(tx)
                            .record(task, mount)
                            .ifPresent(volume -> recordCovered(tx, task, mount, volume)));
        }
        TaskState state = task.getStatus().getState();
        for (Mount mount : task.getSpec().getContainer().getMountsList()) {
            if (!mount.getReadonly() && (state == TaskState.RUNNING || state == TaskState.COMPLETE)) {
                new VolumeUse(tx)
                        .record(task, mount)
                        .filter(volume -> !volume.hasHostPath() && !volume.getWritten())
                        // Version 0.6.0 reports no directories.
                        .filter(volume -> task.getStatus().containsDirectories(mount.getTarget()))
                        .ifPresent(volume -> SourceRecords.store(
                                tx, volume.toBuilder().setWritten(true).build()));
            }
        }
    }

    /** A new service succeeds the removed services, as in a rename. A step with another image has no earlier use. */
    private static List<CoveredDirectories> earlierUses(Task task, Volume volume, View view) {
        if (PreStartSteps.isStep(task)
                && view.services()
                        .get(task.getServiceId())
                        .filter(service -> ImageName.tagged(service.getSpec()
                                        .getTask()
                                        .getContainer()
                                        .getImage())
                                .equals(ImageName.tagged(
                                        task.getSpec().getContainer().getImage())))
                        .isEmpty()) {
            return List.of();
        }
        String service = Sources.serviceName(task);
        return volume.getCoveredMap().entrySet().stream()
                .filter(use -> volume.containsCovered(service)
                        ? use.getKey().equals(service)
                        : view.services().named(use.getKey()).isEmpty())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** A step can have another image than its service, and each one-off command has a new name. */
    private static boolean isRegular(Task task) {
        return !PreStartSteps.isStep(task) && !task.getServiceAnnotations().containsLabels(Names.ONE_OFF_LABEL);
    }

    /** The record outlasts the service's tasks, so that a stopped or removed service gets no volume that hides its files. */
    private static void recordCovered(Transaction tx, Task task, Mount mount, Volume volume) {
        String service = Sources.serviceName(task);
        String prefix = HostPaths.normalize(mount.getTarget()) + "/";
        Set<String> paths = new TreeSet<>(volume.getCoveredOrDefault(service, CoveredDirectories.getDefaultInstance())
                .getPathsList());
        task.getStatus().getAnonymousVolumesList().stream()
                .map(AnonymousVolume::getTarget)
                .filter(target -> target.startsWith(prefix))
                .forEach(target -> paths.add(target.substring(prefix.length())));
        Volume changed = volume.toBuilder()
                .putCovered(
                        service,
                        CoveredDirectories.newBuilder()
                                .addAllPaths(paths)
                                .setReplacesImageVolume(task.getStatus()
                                        .getImageVolumeMountsList()
                                        .contains(HostPaths.normalize(mount.getTarget())))
                                .build())
                .build();
        if (!changed.equals(volume)) {
            SourceRecords.store(tx, changed);
        }
    }

    private static void add(Transaction tx, Volume volume, String directory) {
        if (!volume.getNestedVolumesList().contains(directory)) {
            SourceRecords.store(
                    tx, volume.toBuilder().addNestedVolumes(directory).build());
        }
    }

    private static String target(Source source) {
        return HostPaths.normalize(source.mount().getTarget());
    }
}
