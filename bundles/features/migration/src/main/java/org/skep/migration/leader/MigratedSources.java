package org.skep.migration.leader;

import java.util.List;
import org.skep.protocol.Ids;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.control.MigratedTask;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.SourceRecords;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Kind;
import org.skep.store.Transaction;

/** Records the nodes of swarm mode's tasks in their volumes and host paths, and removes the records of paths again. */
record MigratedSources(Transaction tx) {

    /** {@link SourceRecords} reads the other tasks of a service, so the tasks exist for a part of the transaction. */
    void record(List<MigratedTask> migrated) {
        // A dry run continues without the services that it has refused.
        List<Task> tasks = migrated.stream()
                .flatMap(task -> tx.services().named(task.getService()).stream()
                        .map(service -> running(VolumeUse.sampleTask(service, task.getSlot()), task.getNodeId())))
                .toList();
        tasks.forEach(tx::create);
        tasks.forEach(new SourceRecords(tx)::adopt);
        tasks.forEach(task -> tx.delete(Kind.TASK, task.getId()));
    }

    private static Task running(Task sample, String nodeId) {
        Task.Builder task = sample.toBuilder().setId(Ids.random()).setNodeId(nodeId);
        task.setDesiredState(TaskState.RUNNING).getStatusBuilder().setState(TaskState.RUNNING);
        return task.build();
    }

    /** A service that stays in Skep can use the same path, and keeps its part of the record. */
    void removePath(Volume record) {
        if (new VolumeUse(tx).users(record).findAny().isEmpty()) {
            tx.delete(Kind.VOLUME, record.getId());
            return;
        }
        Volume.Builder rest = record.toBuilder();
        for (VolumeLocation.Builder location : rest.getLocationsBuilderList()) {
            List.copyOf(location.getServicesMap().keySet()).stream()
                    .filter(name -> tx.services().named(name).isEmpty())
                    .forEach(location::removeServices);
            location.setPerNode(location.getServicesCount() == 0);
        }
        tx.update(rest.build());
    }
}
