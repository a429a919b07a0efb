package org.skep.agent.request;

import java.nio.file.Path;
import org.skep.agent.task.TaskAttachments;

/** The directories of this node's local volumes. */
public interface VolumeDirectories {

    /** @throws SkepException if the volume does not exist or cannot be read */
    Path existing(String volume) throws InterruptedException;

    Path createIfMissing(String volume) throws InterruptedException;

    /** Runs the action while no task uses the volume or can attach to the volume. */
    void whileUnused(String volume, Action action) throws InterruptedException;

    interface Action {
        void run() throws InterruptedException;
    }

    static VolumeDirectories of(TaskAttachments attachments) {
        return new VolumeDirectories() {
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
