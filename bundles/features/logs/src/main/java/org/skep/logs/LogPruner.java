package org.skep.logs;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.NodeFanOut;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.RemovedLogs;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.LogPruneResult;
import org.skep.protocol.reach.LogDeletion;
import org.skep.protocol.reach.LogDeletionResult;
import org.skep.protocol.reach.ReachRequest;
import org.skep.rules.StockEngine;
import org.skep.store.View;

/**
 * Makes all nodes delete the archived logs of a service. Only the nodes have the names and stacks of removed services,
 * so the nodes resolve the reference and apply the user's limit.
 */
@Component
public final class LogPruner implements ControlMethods {

    private final ManagerStore store;

    @Activate
    public LogPruner(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(ControlGrpc.getPruneLogsMethod(), request -> prune(request.getReference()));
    }

    private LogPruneResult prune(String reference) {
        View view = store.view();
        LogPruneResult.Builder total = LogPruneResult.newBuilder();
        // A node that has never connected has run no task, and dockerd archives no logs.
        List<Node> nodes = view.nodes().all().stream()
                .filter(node -> node.hasDescription() && !StockEngine.runsOn(node))
                .toList();
        LogDeletion deletion = LogDeletion.newBuilder()
                .setService(reference)
                .addAllStackPatterns(
                        ManagerStore.callerScope(store.unfilteredView()).patterns())
                .build();
        NodeFanOut<LogPruneResult> fanOut = new NodeFanOut<>(
                store.broker(),
                ReachRequest.newBuilder().setLogDeletion(deletion).build(),
                (name, response) -> count(response.getLogDeletion()),
                error -> LogPruneResult.newBuilder().addErrors(error).build());
        for (LogPruneResult result : fanOut.send(nodes).values()) {
            total.setDeleted(total.getDeleted() + result.getDeleted())
                    .setRemainingTasks(total.getRemainingTasks() + result.getRemainingTasks())
                    .setStoppingTasks(total.getStoppingTasks() + result.getStoppingTasks())
                    .addAllErrors(result.getErrorsList());
        }
        if (total.build().equals(LogPruneResult.getDefaultInstance()) && !exists(view, reference)) {
            throw ControlErrors.notFound("service", reference);
        }
        return total.build();
    }

    private LogPruneResult count(LogDeletionResult response) {
        View view = store.localView();
        int remaining = (int) response.getTaskIdsList().stream()
                .flatMap(id -> view.tasks().get(id).stream())
                .filter(task -> task.getDesiredState() != TaskState.REMOVE
                        && view.services().get(task.getServiceId()).isPresent())
                .count();
        return LogPruneResult.newBuilder()
                .setDeleted(response.getDeleted())
                .setRemainingTasks(remaining)
                .setStoppingTasks(response.getTaskIdsCount() - remaining)
                .build();
    }

    private static boolean exists(View view, String reference) {
        return view.services().all().stream()
                .anyMatch(service -> RemovedLogs.matchesService(reference, Names.of(service), service.getId()));
    }
}
