package org.skep.command.support.progress;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.ServiceChanges.Follower;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.control.status.ServiceState;
import org.skep.control.status.ServiceStatus;
import org.skep.protocol.Service;

/**
 * Passes the status updates of services and their dependencies to a {@link DeploymentTracker} until the deployment
 * succeeds, fails or times out.
 */
public record StatusPoller(Control control, InstantSource clock) {

    private static final Duration FIRST_STATUS_TIMEOUT = Duration.ofSeconds(5);

    /**
     * A poll blocks only on the first service's subscription, so updates of the other services are delayed by up to
     * this interval.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private record Watch(String name, Goal goal, Follower subscription) {}

    /**
     * Waits until the deployment succeeds, fails or times out.
     *
     * @param goals the goal for each service ID; the returned status lists the services in the same order
     * @param progress called with every status, including the last
     * @return a status that is no longer in progress
     * @throws SkepException {@code NOT_FOUND} if one of the services is removed
     */
    public DeploymentStatus await(
            Map<String, Goal> goals, DeploymentTracker.Options options, Consumer<DeploymentStatus> progress)
            throws InterruptedException {
        DeploymentTracker tracker = new DeploymentTracker(options);
        List<Watch> watches = new ArrayList<>();
        try {
            for (Map.Entry<String, Goal> goal : goals.entrySet()) {
                watches.add(watch(goal.getKey(), goal.getValue(), tracker, options.deadline()));
            }
            return new WaitLoop<DeploymentStatus>(
                            () -> {
                                watchDependencies(tracker, watches, options.deadline());
                                return tracker.status(clock.instant());
                            },
                            status -> poll(
                                    tracker, watches, watches.size() > 1 ? POLL_INTERVAL : nextPollTimeout(status)))
                    .progress(progress)
                    .until(status -> status.result() != DeploymentStatus.Result.IN_PROGRESS);
        } finally {
            watches.forEach(watch -> watch.subscription().close());
        }
    }

    private Watch watch(String id, Goal goal, DeploymentTracker tracker, Instant deadline) throws InterruptedException {
        Follower subscription = control.changes().follow(id);
        try {
            ServiceState initialStatus;
            while ((initialStatus = subscription.next(FIRST_STATUS_TIMEOUT)) == null) {
                if (!clock.instant().isBefore(deadline)) {
                    throw SkepException.state(
                            "TIMEOUT", "this manager has not received the state of service " + id, "see \"node ls\"");
                }
            }
            tracker.observe(goal, initialStatus, clock.instant());
            return new Watch(initialStatus.name(), goal, subscription);
        } catch (InterruptedException | RuntimeException e) {
            subscription.close();
            throw e;
        }
    }

    private void watchDependencies(DeploymentTracker tracker, List<Watch> watches, Instant deadline)
            throws InterruptedException {
        for (String name : tracker.missingDependencies()) {
            try {
                Service service = control.services().get(name);
                // Compare the name, because the lookup also matches ID prefixes.
                if (service.getSpec().getAnnotations().getName().equals(name)) {
                    watches.add(watch(service.getId(), Goal.DEPENDENCY, tracker, deadline));
                }
            } catch (SkepException e) {
                // Ignore a dependency that does not exist, because tasks do not wait for such a dependency.
                if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                    throw e;
                }
            }
        }
    }

    private void poll(DeploymentTracker tracker, List<Watch> watches, Duration interval) throws InterruptedException {
        Duration timeout = interval;
        for (Iterator<Watch> iterator = watches.iterator(); iterator.hasNext(); timeout = Duration.ZERO) {
            Watch watch = iterator.next();
            try {
                ServiceState updatedStatus = watch.subscription().next(timeout);
                if (updatedStatus != null) {
                    tracker.observe(watch.goal(), updatedStatus, clock.instant());
                }
            } catch (SkepException e) {
                if (watch.goal() != Goal.DEPENDENCY || !e.code().equals(ErrorCodes.NOT_FOUND)) {
                    throw e;
                }
                // A dependency was removed, so stop watching it.
                iterator.remove();
                watch.subscription().close();
                tracker.forget(watch.name());
            }
        }
    }

    /**
     * Returns the next poll timeout. During the monitoring period, the timeout ends on a full second, so that the
     * displayed countdown ticks evenly.
     */
    private static Duration nextPollTimeout(DeploymentStatus status) {
        ServiceStatus service = status.services().get(0);
        return service.state() == ServiceStatus.State.VERIFYING
                ? Duration.ofMillis(Math.max(1, (service.monitorLeft().toMillis() - 1) % 1000 + 1))
                : Duration.ofSeconds(1);
    }
}
