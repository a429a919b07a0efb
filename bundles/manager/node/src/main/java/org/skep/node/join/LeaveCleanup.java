package org.skep.node.join;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.skep.api.SkepException;
import org.skep.api.node.Departure;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a node's tasks and other resources when it leaves the swarm. A step that fails or hangs does not prevent
 * leaving.
 */
record LeaveCleanup(Duration hooksTimeout) {

    private static final Logger LOG = LoggerFactory.getLogger(LeaveCleanup.class);

    /**
     * The timeout for removing the remaining tasks. It is shorter than the timeout for the hooks, because a runtime
     * that hung in a hook will probably hang again.
     */
    private static final Duration REMAINING_TASKS_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Runs the leave hooks ({@link Departure}) of other bundles.
     *
     * @return a description of the failures or of the timeout; empty on success
     */
    String runHooks(List<Departure> hooks) throws InterruptedException {
        List<String> failures = new CopyOnWriteArrayList<>();
        boolean finished = runWithTimeout(hooksTimeout, () -> hooks.forEach(hook -> runHook(hook, failures)));
        return finished ? String.join("; ", failures) : "tasks did not stop in time";
    }

    /**
     * Removes the tasks that are left because the agent failed to stop them or was not running.
     *
     * @return whether all tasks were removed
     */
    static boolean removeRemainingTasks(NodeRuntime runtime) throws InterruptedException {
        AtomicBoolean allRemoved = new AtomicBoolean();
        return runtime != null
                && runWithTimeout(REMAINING_TASKS_TIMEOUT, () -> allRemoved.set(removeAllTasks(runtime)))
                && allRemoved.get();
    }

    /** @return false on timeout */
    private static boolean runWithTimeout(Duration limit, Runnable work) throws InterruptedException {
        Thread thread = Threads.start("skep-leave-cleanup", work);
        try {
            thread.join(limit.toMillis());
            return !thread.isAlive();
        } finally {
            thread.interrupt();
        }
    }

    private static void runHook(Departure hook, List<String> failures) {
        try {
            hook.depart();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            LOG.warn("Cleanup failed while leaving the swarm: {}", e.getMessage());
            failures.add(e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn("Cleanup failed while leaving the swarm", e);
        }
    }

    private static boolean removeAllTasks(NodeRuntime runtime) {
        try {
            // Retaining no tasks removes all of them.
            runtime.driver().retain(Set.of());
            return true;
        } catch (RuntimeException e) {
            LOG.warn("The {} runtime could not remove the tasks of the swarm: {}", runtime.name(), e.toString());
            return false;
        }
    }
}
