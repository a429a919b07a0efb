package org.skep.control.server.node;

import java.time.Instant;
import java.util.Set;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.pki.Blacklist;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.rules.Dependents;
import org.skep.store.Kind;
import org.skep.store.Transaction;

/**
 * Removes a node in one transaction: revokes the node's certificate and marks the node's unfinished tasks as orphaned.
 *
 * @param members the IDs of the Raft members, both voters and learners
 */
record NodeRemover(Set<String> members, Instant now) {

    void remove(Transaction tx, Node node, boolean force) {
        check(node, force);
        tx.cluster().ifPresent(cluster -> tx.update(Blacklist.add(cluster, node, now)));
        tx.tasks().onNode(node.getId()).stream()
                .filter(Dependents::mayRun)
                .map(this::orphaned)
                .forEach(tx::update);

        tx.delete(Kind.NODE, node.getId());
    }

    private void check(Node node, boolean force) {
        String name = Names.of(node);
        if (members.contains(node.getId())) {
            throw SkepException.state(
                    ErrorCodes.NODE_IS_MANAGER,
                    "node " + name + " is a manager and cannot be removed",
                    "demote it first");
        }
        if (node.getStatus().getState() == NodeStatus.State.READY && !force) {
            throw SkepException.state(
                    ErrorCodes.NODE_NOT_DOWN,
                    "node " + name + " is not down and cannot be removed",
                    "run \"swarm leave\" on the node first, or use --force");
        }
    }

    private Task orphaned(Task task) {
        return task.toBuilder()
                .setStatus(TaskStatus.newBuilder(task.getStatus())
                        .setState(TaskState.ORPHANED)
                        .setTimestamp(Times.timestamp(now))
                        .setMessage("node removed"))
                .build();
    }
}
