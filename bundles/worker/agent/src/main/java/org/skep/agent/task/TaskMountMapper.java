package org.skep.agent.task;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.TaskMount;
import org.skep.protocol.BindMounts;
import org.skep.protocol.Mount;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.worker.WorkerTask;

/** Converts the mounts of a task to the {@link TaskMount}s that runtime drivers use. */
final class TaskMountMapper {

    private TaskMountMapper() {}

    /** Omits volumes that are not mounted. */
    static List<TaskMount> of(WorkerTask record) {
        boolean validate = isYetToRun(record.getTask());
        List<TaskMount> mounts = new ArrayList<>();
        for (Mount mount : record.getTask().getSpec().getContainer().getMountsList()) {
            if (mount.getType() == Mount.Type.VOLUME && !TaskAttachments.isMounted(record, mount)) {
                continue;
            }
            mounts.add(
                    switch (mount.getType()) {
                        case BIND -> bind(mount, mount.getSource(), /* populate= */ false);
                        case VOLUME ->
                            TaskAttachments.isInEngine(record, mount)
                                    ? TaskMount.of(
                                            TaskAttachments.runtimeVolume(record, mount),
                                            mount.getVolumeOptions().getSubpath(),
                                            mount.getTarget(),
                                            mount.getReadonly(),
                                            !mount.getVolumeOptions().getNocopy())
                                    : bind(
                                            mount,
                                            resolveSubpath(
                                                    Path.of(record.getVolumePathsOrThrow(mount.getTarget())),
                                                    mount,
                                                    validate),
                                            !mount.getVolumeOptions().getNocopy());
                        case TMPFS -> tmpfs(mount);
                        default ->
                            throw SkepException.user(
                                    "MOUNT_TYPE_UNSUPPORTED",
                                    "mount type " + mount.getType() + " of " + mount.getTarget()
                                            + " is not supported on this node",
                                    "use bind, volume or tmpfs");
                    });
        }
        return mounts;
    }

    /**
     * Subpaths are validated only for a task that has not run yet. A task that has already run keeps its mounts, even
     * if the mounted directories have changed since the task started.
     */
    private static boolean isYetToRun(Task task) {
        return task.getStatus().getState().getNumber() < TaskState.RUNNING_VALUE
                && task.getDesiredState().getNumber() < TaskState.SHUTDOWN_VALUE;
    }

    /**
     * Returns the host path of the mount's volume subpath. If {@code validate} is set, rejects a subpath that leaves
     * the volume through a symbolic link, which a task may have created.
     */
    private static String resolveSubpath(Path volume, Mount mount, boolean validate) {
        String subpath = mount.getVolumeOptions().getSubpath();
        if (subpath.isEmpty() || !validate) {
            return volume.resolve(subpath).toString();
        }
        try {
            Path real = volume.resolve(subpath).toRealPath();
            if (real.startsWith(volume.toRealPath()) && Files.isDirectory(real)) {
                return real.toString();
            }
        } catch (IOException e) {
            throw invalidSubpath(mount, subpath, ": " + IoReasons.of(e));
        }
        throw invalidSubpath(mount, subpath, "");
    }

    private static SkepException invalidSubpath(Mount mount, String subpath, String detail) {
        return SkepException.user(
                "VOLUME_SUBPATH_MISSING",
                "volume-subpath " + subpath + " of " + mount.getTarget() + " is not a directory in volume "
                        + mount.getSource() + detail,
                "");
    }

    private static TaskMount bind(Mount mount, String source, boolean populate) {
        return new TaskMount(
                TaskMount.Type.BIND,
                source,
                mount.getTarget(),
                mount.getReadonly(),
                TaskMount.Propagation.valueOf(
                        mount.getBindOptions().getPropagation().name()),
                0,
                0,
                populate,
                new TaskMount.Binding(
                        recursion(mount.getBindOptions()),
                        BindMounts.mayCreate(mount),
                        mount.getConsistency() == Mount.Consistency.DEFAULT
                                ? ""
                                : mount.getConsistency().name().toLowerCase(Locale.ROOT)));
    }

    private static TaskMount.Recursion recursion(Mount.BindOptions options) {
        if (options.getNonrecursive()) {
            return TaskMount.Recursion.DISABLED;
        }
        if (options.getReadonlynonrecursive()) {
            return TaskMount.Recursion.WRITABLE;
        }
        return options.getReadonlyforcerecursive() ? TaskMount.Recursion.READONLY : TaskMount.Recursion.ENABLED;
    }

    private static TaskMount tmpfs(Mount mount) {
        return new TaskMount(
                TaskMount.Type.TMPFS,
                "",
                mount.getTarget(),
                mount.getReadonly(),
                TaskMount.Propagation.RPRIVATE,
                mount.getTmpfsOptions().getSizeBytes(),
                mount.getTmpfsOptions().getMode(),
                false,
                TaskMount.Binding.DEFAULT,
                mount.getTmpfsOptions().getOptions());
    }
}
