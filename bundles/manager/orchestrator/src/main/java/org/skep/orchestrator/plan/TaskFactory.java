package org.skep.orchestrator.plan;

import java.time.Instant;
import java.util.Optional;
import org.skep.protocol.Driver;
import org.skep.protocol.Endpoint;
import org.skep.protocol.Ids;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.PreStartSpecs;
import org.skep.rules.SpecsInUse;
import org.skep.rules.UpdateHolds;
import org.skep.store.View;

/** Creates tasks from a service's spec. */
public final class TaskFactory {

    private TaskFactory() {}

    public static Task newTask(Service service, SlotKey slot, TaskState desired, View view, Instant now) {
        Optional<Slot> existing = Slot.of(service, view, slot);
        Optional<Task> previous = existing.map(Slot::newest);
        Task.Builder task = fromSpec(withSpecToRun(service, previous), slot, desired, view, now);
        // If the slot was stopped temporarily, the new task reuses the previous task's container.
        previous.flatMap(old -> ResumableContainer.find(old, task)).ifPresent(task::setResumes);
        existing.flatMap(tasks -> Predecessors.find(tasks, task)).ifPresent(task::setPredecessorId);
        return task.build();
    }

    /** Creates the task for the service's current pre-start step. The task has no ports. */
    public static Task newPreStartTask(Service service, View view, Instant now) {
        int step = service.getPreStart().getStep();
        TaskSpec spec = service.getSpec().getTask();
        // With the first replica's slot number, the task gets that replica's volumes and the node that has their data.
        SlotKey slot = new SlotKey(service.getSpec().hasReplicated() ? 1 : 0, "");
        return fromSpec(service, slot, TaskState.COMPLETE, view, now)
                .setSpec(PreStartSpecs.of(spec, spec.getPreStart(step - 1)))
                .setPreStartStep(step)
                .clearEndpoint()
                .build();
    }

    /** Returns whether the service is an on-demand job whose runs use the previous revision. */
    static boolean runsRetainedSpec(Service service) {
        return service.hasRetainedSpec() && OnDemandJobs.isOnDemand(service.getSpec());
    }

    private static Service withSpecToRun(Service service, Optional<Task> previous) {
        if (runsRetainedSpec(service)) {
            return SpecsInUse.stable(service);
        }
        // Until the pre-start steps have completed, a replacement runs the same version as the task that it replaces.
        boolean keepsSpec = previous.isPresent() && UpdateHolds.keepsPreviousRevision(service);
        return keepsSpec ? withSpecOf(previous.get(), service) : service;
    }

    private static Service withSpecOf(Task task, Service service) {
        Service.Builder earlier = service.toBuilder().setSpecVersion(task.getSpecVersion());
        earlier.getSpecBuilder().setTask(task.getSpec()).setAnnotations(task.getServiceAnnotations());
        earlier.getSpecBuilder().setEndpoint(task.getEndpoint().getSpec());
        return earlier.build();
    }

    private static Task.Builder fromSpec(Service service, SlotKey slot, TaskState desired, View view, Instant now) {
        Task.Builder task = Task.newBuilder()
                .setId(Ids.random())
                .setServiceId(service.getId())
                .setServiceAnnotations(service.getSpec().getAnnotations())
                .setSpec(service.getSpec().getTask())
                .setSlot(slot.number())
                .setNodeId(slot.nodeId())
                .setEndpoint(Endpoint.newBuilder().setSpec(service.getSpec().getEndpoint()))
                .setStatus(TaskStatus.newBuilder()
                        .setState(TaskState.NEW)
                        .setTimestamp(Times.timestamp(now))
                        .setMessage("created"))
                .setDesiredState(desired);
        if (service.getSpec().hasReplicatedJob() || service.getSpec().hasGlobalJob()) {
            task.setJobIteration(service.getJobStatus().getJobIteration());
        }
        if (service.hasSpecVersion()) {
            task.setSpecVersion(service.getSpecVersion());
        }
        Driver logDriver = service.getSpec().getTask().hasLogDriver()
                ? service.getSpec().getTask().getLogDriver()
                : view.cluster()
                        .map(cluster -> cluster.getSpec().getTaskDefaults().getLogDriver())
                        .orElse(Driver.getDefaultInstance());
        if (!logDriver.equals(Driver.getDefaultInstance())) {
            task.setLogDriver(logDriver);
        }
        return task;
    }
}
