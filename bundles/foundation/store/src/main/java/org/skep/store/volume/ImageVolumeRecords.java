package org.skep.store.volume;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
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
                                            .map(path -> target(source) + "/" + path.substring(prefix.length())))
                    .toList();
            result.addAllNestedVolumes(nested);
            if (source.mount().getReadonly() && (!nested.isEmpty() || hasWriter(source, view))) {
                result.addWrittenTargets(target(source));
            }
        }
        return result.build();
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
                            .max(Comparator.comparing(source -> target(source).length()))
                            .filter(source -> !source.mount().getReadonly())
                            .map(Source::volume)
                            .filter(volume -> !volume.getNestedVolumesList().contains(target))
                            .ifPresent(volume -> SourceRecords.store(
                                    tx,
                                    volume.toBuilder().addNestedVolumes(target).build()));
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

    private static String target(Source source) {
        return HostPaths.normalize(source.mount().getTarget());
    }
}
