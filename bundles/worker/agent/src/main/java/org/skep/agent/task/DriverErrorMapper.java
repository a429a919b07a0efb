package org.skep.agent.task;

import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.task.TaskStateMachine.Outcome;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps driver exceptions to outcomes. Temporary errors are retried; all others end the task with a one-line message.
 */
final class DriverErrorMapper {

    private static final Logger LOG = LoggerFactory.getLogger(DriverErrorMapper.class);

    private DriverErrorMapper() {}

    static Outcome toOutcome(String taskId, Throwable failure) {
        if (failure instanceof DependencyUnavailableException waiting) {
            return new Outcome.Waiting(waiting.getMessage());
        }
        if (failure instanceof SkepException known) {
            String line = oneLine(known.line());
            return known.code().equals(RuntimeDriver.UNAVAILABLE) ? new Outcome.Retry(line) : new Outcome.Failed(line);
        }
        LOG.error("a driver failed unexpectedly for task {}", taskId, failure);
        return new Outcome.Failed("a driver failed unexpectedly; see the skepd log on this node");
    }

    private static String oneLine(String text) {
        return text.strip().replaceAll("\\s*[\\r\\n]+\\s*", "; ");
    }
}
