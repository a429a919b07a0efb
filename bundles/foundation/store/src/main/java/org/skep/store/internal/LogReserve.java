package org.skep.store.internal;

import com.google.protobuf.Message;
import java.util.List;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.store.ObjectChange;
import org.skep.store.Change;

/**
 * Decides which transactions may use the disk space that the Raft log holds back. On a full disk, only those
 * transactions succeed, so that other changes cannot use up the space before an operator removes what fills the disk.
 */
final class LogReserve {

    /** Enough to stop and delete several hundred tasks. */
    static final long BYTES = 2L << 20;

    private LogReserve() {}

    /**
     * Returns the space that must remain after a transaction. A second manager ends the reserve, so the disk must then
     * have more space than the log has already allocated.
     */
    static long bytesRequiredBy(List<ObjectChange> changes) {
        boolean addsManager = changes.stream()
                .map(ObjectChange::getNode)
                .anyMatch(node ->
                        node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER && !node.hasManagerStatus());
        return addsManager ? 2 * BYTES : BYTES;
    }

    static boolean isAvailableTo(List<Change> changes) {
        return changes.stream().anyMatch(LogReserve::freesSpace)
                || changes.stream().allMatch(LogReserve::supportsRemoval);
    }

    private static boolean freesSpace(Change change) {
        if (change.before() instanceof Service before) {
            return !(change.after() instanceof Service after)
                    || after.getPendingDelete() && !before.getPendingDelete()
                    || replicas(after) < replicas(before);
        }
        return change.before() instanceof Volume && change.deleted();
    }

    private static long replicas(Service service) {
        return service.getSpec().getReplicated().getReplicas();
    }

    /**
     * Whether nodes and the leader's loops may need the change to carry out a removal. The orchestrator may also create
     * tasks, because a failure would stop its work for all services. No task is assigned, which ends crash loops.
     */
    private static boolean supportsRemoval(Change change) {
        Message before = change.before();
        Message after = change.after();
        if (after instanceof Task task) {
            return task.getStatus().getState() != TaskState.ASSIGNED
                    || before instanceof Task old && old.getStatus().getState() == TaskState.ASSIGNED;
        }
        if (before instanceof Node old && after instanceof Node node) {
            return old.getSpec().equals(node.getSpec());
        }
        if (before instanceof Service old && after instanceof Service service) {
            return old.getSpec().equals(service.getSpec());
        }
        if (before instanceof Volume old && after instanceof Volume volume) {
            return old.getSpec().equals(volume.getSpec());
        }
        return change.deleted();
    }
}
