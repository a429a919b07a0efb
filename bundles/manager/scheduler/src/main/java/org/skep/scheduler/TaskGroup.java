package org.skep.scheduler;

import com.google.protobuf.Message;
import org.skep.protocol.Task;
import org.skep.rules.placement.HostPortRanges;
import org.skep.rules.placement.SpecKey;

/**
 * Identifies tasks with the same scheduling requirements: the tasks of one spec version of a service, or tasks without
 * a service that have equal specs. Tasks that are pinned to different nodes are in different groups.
 *
 * @param spec the requirements of a task that is not grouped by service; otherwise null
 * @param nodeId the node that the tasks are pinned to; empty if they may run anywhere
 */
record TaskGroup(SpecKey key, Message spec, String nodeId) {

    private static final SpecKey NO_SERVICE = new SpecKey("", -1);

    static TaskGroup of(Task task) {
        SpecKey key = SpecKey.of(task);
        // Group a task by its own requirements in two cases: the task has no service or spec version (the key then
        // holds the task ID), or it uses a host port range (tasks of one service may then have different ports).
        return key.id().equals(task.getId()) || HostPortRanges.appliesTo(task)
                ? new TaskGroup(NO_SERVICE, spec(task), task.getNodeId())
                : new TaskGroup(key, null, task.getNodeId());
    }

    private static Message spec(Task task) {
        return Task.newBuilder()
                .setSpec(task.getSpec())
                .setEndpoint(task.getEndpoint())
                .addAllNetworks(task.getNetworksList())
                .setLogDriver(task.getLogDriver())
                .build();
    }

    /** Returns whether the tasks already have a node, as global tasks do. */
    boolean isPinned() {
        return !nodeId.isEmpty();
    }
}
