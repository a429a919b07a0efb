package org.skep.rules.volume;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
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
