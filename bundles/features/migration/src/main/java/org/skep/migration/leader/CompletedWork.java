package org.skep.migration.leader;

import java.time.Instant;
import org.skep.protocol.Ids;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.control.MigratedTask;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Transaction;

/** Records the work that swarm mode has completed, so that neither the migration nor a deploy repeats that work. */
record CompletedWork(Transaction tx) {

    void record(MigratedTask completed) {
        // A dry run continues without the services that it has refused.
        tx.services().named(completed.getService()).ifPresent(service -> {
            if (service.getSpec().hasReplicatedJob() || service.getSpec().hasGlobalJob()) {
                skip(service.toBuilder());
            } else {
                addTask(service, completed);
            }
        });
    }

    private void skip(Service.Builder job) {
        long iteration = Math.max(1, job.getJobStatus().getJobIteration().getIndex());
        job.getJobStatusBuilder()
                .setSkippedIteration(iteration)
                .getJobIterationBuilder()
                .setIndex(iteration);
        tx.update(job.build());
    }

    private void addTask(Service service, MigratedTask completed) {
        Task.Builder task = VolumeUse.sampleTask(service, completed.getSlot()).toBuilder()
                .setId(Ids.random())
                .setNodeId(completed.getNodeId())
                .setSpecVersion(service.getSpecVersion())
                .setDesiredState(TaskState.SHUTDOWN);
        task.getEndpointBuilder().setSpec(service.getSpec().getEndpoint());
        task.getStatusBuilder()
                .setState(TaskState.COMPLETE)
                .setMessage("completed in swarm mode")
                .setTimestamp(Times.timestamp(Instant.now()));
        tx.create(task.build());
    }
}
