package org.skep.control.server.volume;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.control.server.node.NodeOperations;
import org.skep.protocol.Node;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.store.SpecsInUse;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.placement.ImagePreparation;
import org.skep.store.placement.ReplacementCheck;
import org.skep.store.volume.VolumeUse;

/** Applies the {@link ReplacementCheck} to the tasks that stop for an operation on a volume, and start again on a node. */
public record VolumeRestart(View view, Volume volume, Node node) {

    /** Waits for dependencies and images. Call this before the tasks stop. */
    public static void prepare(Store store, Volume volume, Node node, VolumeNodes nodes) throws InterruptedException {
        View initial = store.view();
        for (Task task : new VolumeRestart(initial, volume, node).workingTasks()) {
            ServiceSpec spec = ServiceSpec.newBuilder()
                    .setTask(new VolumeUse(initial).replacement(task).getSpec())
                    .build();
            try (ImagePreparation image = new ImagePreparation(nodes.broker(), spec, List.of(task), Instant.now())) {
                VolumeNodes.Poll<ImagePreparation.Result> poll = timeout -> {
                    View view = store.view();
                    return new VolumeRestart(view, volume, NodeOperations.findByNameOrId(view, node.getId()))
                            .poll(image, timeout);
                };
                String error = nodes.await(node, poll, () -> 0).error();
                if (!error.isEmpty()) {
                    throw cannotRestart(task, error);
                }
            }
        }
    }

    private Optional<ImagePreparation.Result> poll(ImagePreparation image, Duration timeout)
            throws InterruptedException {
        List<Task> tasks = workingTasks();
        requireReplacements(tasks);
        if (tasks.stream().anyMatch(this::waitsForDependency)) {
            Thread.sleep(timeout.toMillis());
            return Optional.empty();
        }
        return image.await(view, List.of(node), timeout);
    }

    void requireReplacements(List<Task> tasks) {
        ReplacementCheck check = new ReplacementCheck(view);
        for (Task task : tasks) {
            view.services()
                    .get(task.getServiceId())
                    .flatMap(service -> check.reserveOn(
                                    node,
                                    task,
                                    SpecsInUse.revisionOf(task, service).getSpec())
                            .or(() -> check.startObstacle(service, sourceOf(task), Instant.now())
                                    .filter(any -> isWorking(task))))
                    .ifPresent(reason -> {
                        throw cannotRestart(task, reason);
                    });
        }
    }

    private String sourceOf(Task task) {
        return task.getNodeId().equals(node.getId()) ? "" : task.getNodeId();
    }

    private boolean waitsForDependency(Task task) {
        return view.services()
                .get(task.getServiceId())
                .flatMap(service -> new ReplacementCheck(view).unmetCondition(service, sourceOf(task), Instant.now()))
                .isPresent();
    }

    private List<Task> workingTasks() {
        return new VolumeUse(view)
                .tasks(volume).stream().filter(this::isWorking).toList();
    }

    private boolean isWorking(Task task) {
        return VolumeUse.isActive(task)
                && task.getStatus().getState() == TaskState.RUNNING
                && !new VolumeUse(view).mustStop(task);
    }

    private static SkepException cannotRestart(Task task, String reason) {
        return VolumeMoveValidator.refused(
                "service " + task.getServiceAnnotations().getName() + " could not start again, because " + reason,
                "remove the cause, or scale the service to 0 first");
    }
}
