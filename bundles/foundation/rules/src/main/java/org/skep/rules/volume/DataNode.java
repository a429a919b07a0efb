package org.skep.rules.volume;

import java.util.List;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeLocation;

/** The node on which the records require a task to run. {@link SourceGroup} determines the node. */
public sealed interface DataNode {
    /** @param locations several only if the nodes share an engine */
    record Recorded(Volume volume, List<VolumeLocation> locations) implements DataNode {}

    /**
     * No record applies.
     *
     * @param members a task of each other service that will have to run on the chosen node
     */
    record Unrecorded(List<Task> members) implements DataNode {}

    /** The rules do not select a node, and the task waits for the operator. */
    record Undecided(String reason) implements DataNode {}
}
