package org.skep.agent.request;

import java.util.Optional;
import org.skep.agent.task.ControllerHandle;
import org.skep.api.SkepException;
import org.skep.api.runtime.ProcessTable;
import org.skep.protocol.reach.Problem;
import org.skep.protocol.reach.ProcessList;
import org.skep.protocol.reach.ProcessQuestion;
import org.skep.protocol.reach.ProcessRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the processes of a task.
 *
 * @param controller the task's controller; empty if the task is not running on this node
 */
record ProcessLister(Optional<ControllerHandle> controller) {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessLister.class);

    ProcessList listProcesses(ProcessQuestion request) throws InterruptedException {
        if (controller.isEmpty()) {
            return problem("TASK_NOT_RUNNING", "task " + request.getTaskId() + " is no longer running");
        }
        try {
            ProcessTable table = controller.get().processes(request.getOptions());
            ProcessList.Builder list = ProcessList.newBuilder().addAllTitles(table.titles());
            table.rows()
                    .forEach(row -> list.addProcesses(ProcessRow.newBuilder().addAllValues(row)));
            return list.build();
        } catch (SkepException e) {
            return problem(e.code(), e.getMessage());
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("cannot list the processes of task {}", request.getTaskId(), e);
            return problem("PROCESSES_UNKNOWN", "its runtime failed; see the skepd log on that node");
        }
    }

    private static ProcessList problem(String code, String message) {
        return ProcessList.newBuilder()
                .setProblem(Problem.newBuilder().setCode(code).setMessage(message))
                .build();
    }
}
