package org.skep.agent.request;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.skep.agent.task.TaskAttachments;
import org.skep.agent.task.TaskManager;
import org.skep.api.runtime.ProcessTree;

/** The directories of this node's local volumes. */
public interface VolumeDirectories {

    /** @throws SkepException if the volume does not exist or cannot be read */
    Path existing(String volume) throws InterruptedException;

    Path createIfMissing(String volume) throws InterruptedException;

    /** Runs the action while no task uses the volume or can attach to the volume. */
    void whileUnused(String volume, Action action) throws InterruptedException;

    /** Returns the processes of the running tasks that may write to any of the volumes. */
    List<ProcessTree> writers(List<String> volumes) throws InterruptedException;

    interface Action {
        void run() throws InterruptedException;
    }

    static VolumeDirectories of(TaskAttachments attachments, List<TaskManager> tasks) {
        return new VolumeDirectories() {
            @Override
            public List<ProcessTree> writers(List<String> volumes) throws InterruptedException {
                Set<String> users = new HashSet<>();
                for (String volume : volumes) {
                    attachments.withUsers(volume, users::addAll);
                }
                List<ProcessTree> writers = new ArrayList<>();
                for (TaskManager task : tasks) {
                    if (users.contains(task.task().getId())
                            && task.task().getSpec().getContainer().getMountsList().stream()
                                    .anyMatch(mount -> !mount.getReadonly() && volumes.contains(mount.getSource()))) {
                        task.controllerHandle().processTree().ifPresent(writers::add);
                    }
                }
                return writers;
            }

            @Override
            public Path existing(String volume) throws InterruptedException {
                return attachments.volumes().directory(volume);
            }

            @Override
            public Path createIfMissing(String volume) throws InterruptedException {
                return attachments.volumes().create(volume);
            }

            @Override
            public void whileUnused(String volume, Action action) throws InterruptedException {
                attachments.whileUnused(volume, () -> {
                    action.run();
                    return null;
                });
            }
        };
    }
}
