package org.skep.rules.volume;

import org.skep.protocol.BindMounts;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;

/**
 * A mount of a task, with the record of its named volume or host path.
 *
 * @param volume not stored yet at the first use of a host path
 * @param mayStartEmpty whether the policy is {@code empty}
 */
public record Source(Mount mount, Volume volume, MountKind kind, boolean mayStartEmpty) {
    public String name() {
        return Names.of(volume);
    }

    public boolean isPath() {
        return volume.hasHostPath();
    }

    /** Returns whether the task runs only on the recorded node. */
    public boolean isRequired() {
        return kind == MountKind.ON_NODE && !mayStartEmpty;
    }

    /** Returns whether a node without the source creates an empty source, instead of rejecting the task. */
    public boolean mayCreate() {
        return !isPath() || BindMounts.mayCreate(mount);
    }

    /** Returns whether the record lists the nodes that use the source. */
    public boolean isRecorded() {
        return isPath() || kind.isLocal();
    }

    @Override
    public String toString() {
        return VolumeLocations.describe(volume);
    }
}
