package org.skep.agent.task;

import java.time.Duration;
import org.skep.agent.network.NetworkMapCache;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.worker.WorkerTask;
import org.skep.store.loop.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays stopping a task until no host routes new connections to the task. The first wait lasts until this host has
 * applied rules that exclude the task. Other hosts do not report their rules, so a fixed delay follows, unless no other
 * task of the service is receiving traffic. Finally, a proxy can let the task finish its open requests.
 */
final class ConnectionDrain {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionDrain.class);

    /** Covers the start of the network drivers on a busy host. A failed driver must not keep the task running. */
    private static final Duration LOCAL_RULES_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

    /** Two seconds, because a busy host may need more than one second to change its rules. */
    private static final Duration DRAIN_DELAY = Duration.ofSeconds(2);

    private final Loop loop;
    private final NetworkMapCache networks;
    private final TaskAttachments attachments;
    private Duration waited = Duration.ZERO;
    private boolean timerPending;
    private boolean localWaitEnded;

    ConnectionDrain(Loop loop, NetworkMapCache networks, TaskAttachments attachments) {
        this.loop = loop;
        this.networks = networks;
        this.attachments = attachments;
    }

    /**
     * Like {@link #drained}, and also waits for open requests. Proxies report only on assigned tasks.
     *
     * @param onLongWait runs on the event loop while open requests take longer than the fixed delay
     */
    boolean idle(WorkerTask record, Runnable retry, Runnable onLongWait) {
        Task task = record.getTask();
        if (drained(record, retry)
                && task.getStatus().getState() == TaskState.RUNNING
                && networks.delaysStop(task, waited)) {
            if (waited.compareTo(DRAIN_DELAY) > 0) {
                onLongWait.run();
            }
            schedule(POLL_INTERVAL, retry);
        }
        return !timerPending;
    }

    /**
     * Returns whether the task may be stopped now.
     *
     * @param retry runs on the event loop when the caller should call this method again
     */
    boolean drained(WorkerTask record, Runnable retry) {
        Task task = record.getTask();
        if (timerPending) {
            return false;
        }
        if (localWaitEnded || !isRoutable(task)) {
            return true;
        }
        // The rules of a driver that has not started yet are still in the kernel.
        if (attachments.networks().lacksNetworkDriver(record) || networks.mayRouteTo(task.getId())) {
            if (waited.compareTo(LOCAL_RULES_TIMEOUT) < 0) {
                schedule(POLL_INTERVAL, retry);
                return false;
            }
            LOG.warn(
                    "stopping task {}, although this node has not removed the task from its load balancers within {} s",
                    task.getId(),
                    LOCAL_RULES_TIMEOUT.toSeconds());
        }
        localWaitEnded = true;
        if (hasOtherServingTask(task)) {
            schedule(DRAIN_DELAY, retry);
        }
        return !timerPending;
    }

    private void schedule(Duration delay, Runnable retry) {
        timerPending = true;
        loop.after(delay, () -> {
            timerPending = false;
            waited = waited.plus(delay);
            retry.run();
        });
    }

    private static boolean isRoutable(Task task) {
        return task.getStatus().getState() == TaskState.RUNNING
                && task.getNetworksList().stream().anyMatch(network -> network.getAddressesCount() > 0);
    }

    private boolean hasOtherServingTask(Task task) {
        return networks.now().tasks().values().stream()
                .anyMatch(other -> other.serving()
                        && other.serviceId().equals(task.getServiceId())
                        && !other.id().equals(task.getId()));
    }
}
