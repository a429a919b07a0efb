package org.skep.store.volume;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.skep.protocol.AnonymousVolume;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.CoveredDirectories;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Records which directories of its sources a task has used, so that a later image's {@code VOLUME} does not cover them. */
public final class ImageVolumeRecords {
    private ImageVolumeRecords() {}

    /** Returns the task with what earlier tasks have recorded in its sources. */
    public static Task addTo(Task task, View view) {
        Task.Builder result = task.toBuilder();
        for (Source source : new Sources(view).of(task)) {
            result.addAllNestedVolumes(source.volume().getNestedVolumesList());
            String prefix = source.name() + "/";
            new NestedPaths(view)
                    .writtenRecords(source.volume()).stream()
                            .map(Names::of)
                            .filter(path -> path.startsWith(prefix))
                            .forEach(path ->
                                    result.addNestedVolumes(target(source) + "/" + path.substring(prefix.length())));
            findCovered(task, source, view)
                    .ifPresent(covered ->
                            result.addCoveredDirectories(covered.toBuilder().setTarget(target(source))));
        }
        return result.build();
    }

    /** The tasks of other services say nothing about a directory, which may have only a copy of an image's files. */
    private static Optional<CoveredDirectories> findCovered(Task task, Source source, View view) {
        Volume volume = source.volume();
        if (!source.mount().getReadonly()) {
            return Optional.ofNullable(volume.getCoveredDirectoriesMap().get(Sources.serviceName(task)));
        }
        boolean hasWriter = source.kind() != MountKind.NO_DATA
                && (source.isPath() || volume.getCoveredDirectoriesCount() > 0 || new Sources(view).hasWriter(volume));
        return Optional.of(CoveredDirectories.getDefaultInstance()).filter(any -> hasWriter);
    }

    static void update(Transaction tx, Task task) {
        for (String target : task.getStatus().getNestedVolumesList()) {
            new Sources(tx)
                    .of(task).stream()
                            .filter(source -> target.startsWith(target(source) + "/"))
                            .max(Comparator.comparing(source -> target(source).length()))
                            .filter(source -> !source.mount().getReadonly())
                            .map(Source::volume)
                            .filter(volume -> !volume.getNestedVolumesList().contains(target))
                            .ifPresent(volume -> SourceRecords.store(
                                    tx,
                                    volume.toBuilder().addNestedVolumes(target).build()));
        }
        // Only these states follow the node's report of the image's volumes. Version 0.6.0 reports no directories.
        TaskState state = task.getStatus().getState();
        for (Mount mount : task.getSpec().getContainer().getMountsList()) {
            if (!mount.getReadonly() && (state == TaskState.RUNNING || state == TaskState.COMPLETE)) {
                new Sources(tx)
                        .find(task, mount)
                        .filter(source -> task.getStatus().containsDirectories(mount.getTarget()))
                        .ifPresent(source -> addCovered(tx, task, source));
            }
        }
    }

    private static void addCovered(Transaction tx, Task task, Source source) {
        String service = Sources.serviceName(task);
        String prefix = target(source) + "/";
        Set<String> paths = new TreeSet<>();
        Stream.concat(
                        task.getSpec().getContainer().getMountsList().stream().map(Mount::getTarget),
                        task.getStatus().getAnonymousVolumesList().stream()
                                .filter(volume -> !volume.getUnused())
                                .map(AnonymousVolume::getTarget))
                .map(HostPaths::normalize)
                .filter(target -> target.startsWith(prefix))
                .forEach(target -> paths.add(target.substring(prefix.length())));
        Volume changed = source.volume().toBuilder()
                .putCoveredDirectories(
                        service,
                        CoveredDirectories.newBuilder().addAllPaths(paths).build())
                .build();
        if (!changed.equals(source.volume())) {
            SourceRecords.store(tx, changed);
        }
    }

    private static String target(Source source) {
        return HostPaths.normalize(source.mount().getTarget());
    }
}
