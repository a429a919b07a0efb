package org.skep.store.volume;

import org.skep.protocol.placement.BindMounts;

/**
 * Data that a node has only if a user or an earlier task has put the data there: a host path, or a volume that a user
 * has created in the engine.
 *
 * @param name an absolute path, or the name of a volume
 * @param autoCreated whether a node without the source creates an empty source, instead of rejecting the task
 * @param holdsData whether the task writes to the source
 */
public record MountSource(String name, boolean autoCreated, boolean holdsData) {
    public MountSource {
        name = normalize(name);
    }

    /** Removes the repeated and trailing slashes of a path, which do not change the directory. */
    public static String normalize(String name) {
        return name.replaceAll("(?<=.)/+$|/+(?=/)", "");
    }

    public boolean isPath() {
        return name.startsWith("/");
    }

    public boolean isSystemPath() {
        return isPath() && BindMounts.isSystemPath(name);
    }

    @Override
    public String toString() {
        return (isPath() ? "bind mount " : "volume ") + name;
    }
}
