package org.skep.api.runtime;

import java.nio.file.Path;

/**
 * Something of a runtime that uses disk space.
 *
 * @param name the task ID for the log or the files of a task, the name of a container or a volume, and otherwise empty
 * @param directory any directory on the disk that holds the data
 */
public record DiskConsumer(Kind kind, String name, Path directory, long bytes) {

    /** What uses the space, which determines how to free the space. */
    public enum Kind {
        TASK_LOG,
        TASK_FILES,
        /** The log or the files of a container that is not a task. */
        CONTAINER,
        VOLUME,
        IMAGES,
        BUILD_CACHE
    }
}
