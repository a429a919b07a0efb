package org.skep.api.runtime;

import java.nio.file.Path;
import java.util.Objects;

/**
 * A secret or config, which the task receives as a read-only file.
 *
 * @param source the file on this host's tmpfs, with the owner and mode that the task should see. The file must never be
 *     copied to a disk. Its directory contains only this task's files, and other users cannot access the directory.
 * @param target the absolute path inside the task
 */
public record TaskFile(Path source, String target) {

    public TaskFile {
        Objects.requireNonNull(source);
        Objects.requireNonNull(target);
    }

    /** Returns this file as a read-only bind mount. */
    public TaskMount mount() {
        return new TaskMount(
                TaskMount.Type.BIND, source.toString(), target, true, TaskMount.Propagation.RPRIVATE, 0, 0, false);
    }
}
