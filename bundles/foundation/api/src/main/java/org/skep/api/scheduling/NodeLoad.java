package org.skep.api.scheduling;

import java.util.Map;

/**
 * The capacity of a node and the reservations of the node's tasks, as counted by the scheduler. The values include
 * assignments that are not yet committed to the store, and do not reflect actual usage. Read the values only during
 * {@link PlacementStrategy#rank}, because the scheduler keeps modifying the object.
 */
public interface NodeLoad {

    String nodeId();

    String hostname();

    /** The node's labels, as {@code node update --label-add} sets them. */
    Map<String, String> labels();

    /** The number of tasks that are meant to run on this node, in any state. */
    int activeTasks();

    /** The node's CPU capacity, in billionths of a CPU. */
    long nanoCpus();

    /** The node's memory, in bytes. */
    long memoryBytes();

    /** The CPU that tasks on this node have reserved, in billionths of a CPU. */
    long reservedNanoCpus();

    /** The memory that tasks on this node have reserved, in bytes. */
    long reservedMemoryBytes();
}
