package org.skep.agent.request;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.skep.agent.log.LogArchive;
import org.skep.agent.log.TaskLogMatcher;
import org.skep.agent.support.InterruptibleWork;
import org.skep.agent.task.TaskManager;
import org.skep.api.command.StackScope;
import org.skep.api.file.IoReasons;
import org.skep.protocol.RemovedLogs;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.LogDeletion;
import org.skep.protocol.reach.LogDeletionResult;
import org.skep.protocol.reach.Problem;
import org.skep.protocol.worker.TaskLogInfo;

/** Deletes this node's archived logs of a service. */
public record ArchivedLogDeleter(LogArchive archive, Supplier<Collection<TaskManager>> tasks) {

    /**
     * Must be called on the agent's event loop. The tasks are listed before the deletion, so that each log is either
     * deleted or reported.
     *
     * @return the deletion, which blocks
     */
    InterruptibleWork.Work<FromNode> prepare(LogDeletion request) {
        StackScope scope = new StackScope(request.getStackPatternsList());
        Predicate<TaskLogInfo> selected = log -> scope.includes(log.getStack())
                && RemovedLogs.matchesService(request.getService(), log.getServiceName(), log.getServiceId());
        List<String> taskIds = tasks.get().stream()
                .filter(task -> !task.isLogArchived())
                .map(task -> TaskLogMatcher.describe(task.task()))
                .filter(selected)
                .map(TaskLogInfo::getTaskId)
                .toList();
        return () -> delete(selected, taskIds);
    }

    private FromNode delete(Predicate<TaskLogInfo> selected, List<String> taskIds) {
        FromNode.Builder response = FromNode.newBuilder();
        try {
            response.setLogDeletion(LogDeletionResult.newBuilder()
                    .setDeleted(archive.remove(selected))
                    .addAllTaskIds(taskIds));
        } catch (IOException e) {
            response.setProblem(Problem.newBuilder()
                    .setCode("LOG_DELETION_FAILED")
                    .setMessage("cannot delete an archived log: " + IoReasons.of(e)));
        }
        return response.build();
    }
}
