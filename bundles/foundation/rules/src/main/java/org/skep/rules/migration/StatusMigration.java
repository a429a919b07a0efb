package org.skep.rules.migration;

import java.util.List;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.UpdateStatus;
import org.skep.store.Transaction;

/** Adds the facts that version 0.7.0 has stored only in messages. Nodes and the scheduler report other facts again. */
record StatusMigration(Transaction tx) {

    private static final String REJECTED = "assigned node no longer meets constraints";

    void run() {
        List.copyOf(tx.tasks().all()).forEach(this::addRejection);
        List.copyOf(tx.services().all()).forEach(this::addUpdateFacts);
        List.copyOf(tx.nodes().all()).forEach(this::addRefusal);
    }

    private void addRejection(Task task) {
        TaskStatus status = task.getStatus();
        if (status.getState() == TaskState.REJECTED && status.getErr().equals(REJECTED)) {
            TaskStatus.Reason reason = status.getMessage().equals(REJECTED)
                    ? TaskStatus.Reason.CONSTRAINTS_VIOLATED
                    : TaskStatus.Reason.CONSTRAINTS_VIOLATED_AND_STOPPED;
            tx.update(task.toBuilder()
                    .setStatus(status.toBuilder().setReason(reason))
                    .build());
        }
    }

    private void addUpdateFacts(Service service) {
        if (service.hasUpdateStatus()) {
            UpdateStatus.Builder status = service.getUpdateStatus().toBuilder();
            tx.tasks().allOfService(service.getId()).stream()
                    .map(Task::getId)
                    .filter(status.getMessage()::contains)
                    .forEach(status::setFailedTaskId);
            status.setStopsFirst(status.getMessage().endsWith("fit on no other node"));
            tx.update(service.toBuilder().setUpdateStatus(status).build());
        }
    }

    private void addRefusal(Node node) {
        boolean refused = node.getStatus().getMessage().equals("the join was refused");
        if (refused != node.getStatus().getJoinRefused()) {
            tx.update(node.toBuilder()
                    .setStatus(node.getStatus().toBuilder().setJoinRefused(refused))
                    .build());
        }
    }
}
