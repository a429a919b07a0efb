package org.skep.docker.json;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskStatus;

/** Converts tasks to Docker API JSON. */
public final class TaskTree {

    private TaskTree() {}

    public static Map<String, Object> of(Task task) {
        return of(task, ServiceTree.task(task.getSpec()));
    }

    /** Returns a caching converter for a list of tasks. It converts each distinct task spec only once. */
    public static Function<Task, Map<String, Object>> sharing() {
        Map<TaskSpec, Object> jsonBySpec = new HashMap<>();
        return task -> of(task, jsonBySpec.computeIfAbsent(task.getSpec(), ServiceTree::task));
    }

    private static Map<String, Object> of(Task task, Object specJson) {
        // Tree.has omits a field if the condition is false, and Tree.some omits a field that is empty.
        return Tree.object(task.getId(), task.getMeta())
                .some("Name", task.getAnnotations().getName())
                .put("Labels", Tree.sorted(task.getAnnotations().getLabelsMap()))
                .put("Spec", specJson)
                .put("ServiceID", task.getServiceId())
                .some("Slot", task.getSlot())
                .some("PreStartStep", (long) task.getPreStartStep())
                .some("NodeID", task.getNodeId())
                .some("GenericResources", Tree.list(task.getAssignedGenericResourcesList(), TaskFields.GENERIC.write()))
                .has(
                        task.hasJobIteration(),
                        "JobIteration",
                        task.getJobIteration(),
                        iteration ->
                                new Tree().some("Index", iteration.getIndex()).build())
                .has(
                        task.hasCrashLoop(),
                        "CrashLoop",
                        task.getCrashLoop(),
                        crashLoop -> new Tree()
                                .put("Failures", crashLoop.getFailures())
                                .put("NextTry", Tree.time(crashLoop.getNextTry()))
                                .build())
                .has(
                        task.hasRelocation(),
                        "Relocation",
                        task.getRelocation(),
                        relocation ->
                                new Tree().put("NodeID", relocation.getNodeId()).build())
                .put("Status", status(task.getStatus()))
                .put("DesiredState", Tree.word(task.getDesiredState()))
                .some(
                        "NetworksAttachments",
                        Tree.list(
                                task.getNetworksList(),
                                attachment -> new Tree()
                                        .put("Network", NetworkTree.inTask(attachment.getNetwork()))
                                        .put("Addresses", List.copyOf(attachment.getAddressesList()))
                                        .build()))
                .some(
                        "Volumes",
                        Tree.list(
                                task.getVolumesList(),
                                volume -> new Tree()
                                        .put("ID", volume.getId())
                                        .put("Source", volume.getSource())
                                        .put("Target", volume.getTarget())
                                        .build()))
                .build();
    }

    private static Map<String, Object> status(TaskStatus status) {
        return new Tree()
                .put("Timestamp", Tree.time(status.getTimestamp()))
                .put("State", Tree.word(status.getState()))
                .some("Message", status.getMessage())
                .some("Err", status.getErr())
                .has(
                        status.hasContainer(),
                        "ContainerStatus",
                        status.getContainer(),
                        container -> new Tree()
                                .put("ContainerID", container.getContainerId())
                                .put("PID", container.getPid())
                                .put("ExitCode", container.getExitCode())
                                .build())
                .put(
                        "PortStatus",
                        new Tree()
                                .some(
                                        "Ports",
                                        Tree.list(status.getPortStatus().getPortsList(), SpecFields.PORT.write()))
                                .build())
                .build();
    }
}
