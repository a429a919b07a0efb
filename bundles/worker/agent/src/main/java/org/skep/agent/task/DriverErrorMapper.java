package org.skep.agent.task;

import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.support.InterruptibleWork;
import org.skep.agent.task.TaskStateMachine.Outcome;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.protocol.TaskStatus.Reason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps driver exceptions to outcomes. Temporary errors are retried; all others end the task with a one-line message.
 */
final class DriverErrorMapper {

    private static final Logger LOG = LoggerFactory.getLogger(DriverErrorMapper.class);

    private static final String LOG_HINT = "see the skepd log on this node";

    private DriverErrorMapper() {}

    /**
     * Calls a driver, and names the driver if the call throws an unexpected exception. The exception's message goes
     * only to the log, because the message may contain confidential options.
     *
     * @param driver such as {@code volume driver nfs}
     * @param operation such as {@code mount volume data}
     */
    static <T> T call(String driver, String operation, InterruptibleWork.Work<T> call) throws InterruptedException {
        try {
            return call.run();
        } catch (SkepException | DependencyUnavailableException e) {
            throw e;
        } catch (RuntimeException | LinkageError e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            LOG.error("{} cannot {}", driver, operation, e);
            throw SkepException.external(
                    "DRIVER_FAILED",
                    driver + " cannot " + operation + ": " + e.getClass().getName(),
                    LOG_HINT,
                    e);
        }
    }

    static Outcome toOutcome(String taskId, Throwable failure) {
        if (failure instanceof DependencyUnavailableException waiting) {
            return new Outcome.Waiting(waiting.getMessage());
        }
        if (failure instanceof SkepException known) {
            String line = oneLine(known.line());
            return switch (known.code()) {
                case RuntimeDriver.UNAVAILABLE -> new Outcome.Retry(line);
                case RuntimeDriver.UNHEALTHY -> new Outcome.Retry(line, Reason.UNHEALTHY);
                case RuntimeDriver.IMAGE_NOT_FOUND, RuntimeDriver.IMAGE_UNAVAILABLE ->
                    new Outcome.Failed(line, Reason.IMAGE_UNAVAILABLE);
                default -> new Outcome.Failed(line);
            };
        }
        LOG.error("a driver failed unexpectedly for task {}", taskId, failure);
        return new Outcome.Failed(
                "a driver failed unexpectedly with " + failure.getClass().getName() + "; " + LOG_HINT);
    }

    private static String oneLine(String text) {
        return text.strip().replaceAll("\\s*[\\r\\n]+\\s*", "; ");
    }
}
