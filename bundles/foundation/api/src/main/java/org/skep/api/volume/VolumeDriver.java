package org.skep.api.volume;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A volume driver, which provides volumes on this node. Register it as a component with the property
 * {@code skep.driver=<name>}. Methods may block and may be called concurrently, but never concurrently for the same
 * volume.
 */
public interface VolumeDriver {

    /**
     * An optional service property: {@code false} if all nodes reach the same data. By
     * default, the swarm records the node that has mounted a volume, and keeps the volume's tasks on that node. Skep does
     * not move or back up such data.
     */
    String LOCAL_DATA = "skep.data.local";

    /** An optional service property: {@code true} if a volume's data does not outlast its tasks. */
    String TEMPORARY_DATA = "skep.data.temporary";

    /**
     * Validates the options before a volume is created. Must not access the network or the disk.
     *
     * @throws org.skep.api.SkepException if an option is missing or invalid; the message should name the option and the
     *     valid values
     */
    void validate(Map<String, String> options);

    /**
     * Makes the volume available to a task. Must be idempotent.
     *
     * @return the host directory to mount into the task
     * @throws org.skep.api.SkepException to reject the task; the message should include the error of the kernel or the
     *     server
     */
    Path mount(VolumeDescription volume, String taskId) throws InterruptedException;

    /** Returns the directory in which this driver keeps the volume's data on this node, if the directory exists. */
    default Optional<Path> find(VolumeDescription volume) {
        return Optional.empty();
    }

    /**
     * Releases the volume for a task, and unmounts it after the last task on this node. Must keep the data, and must
     * succeed if the volume is not mounted for the task. If interrupted, return early and leave the thread's interrupt
     * flag set; the call is then repeated.
     *
     * @throws org.skep.api.SkepException with the code {@link org.skep.api.runtime.RuntimeDriver#UNAVAILABLE} to be
     *     called again later; after any other code, the volume counts as released
     */
    void unmount(VolumeDescription volume, String taskId);

    /**
     * Deletes this node's local data of a volume that is removed from the swarm. Called only when no task uses the
     * volume. Must succeed if the volume does not exist.
     *
     * @throws org.skep.api.SkepException as {@link #unmount} does
     */
    void remove(VolumeDescription volume);

    /**
     * Returns why tasks cannot use volumes now, by volume name, for {@code service explain}. Called every few seconds
     * while tasks use volumes. Must return quickly, even if the storage hangs.
     */
    default Map<String, String> problems() {
        return Map.of();
    }
}
