package org.skep.command.support.stack;

import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.skep.api.command.Session;
import org.skep.command.support.ConflictRetry;
import org.skep.command.support.progress.DownNodes;
import org.skep.command.support.progress.StackConvergence;
import org.skep.command.support.progress.WaitLoop;
import org.skep.command.support.service.Requesters;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.control.status.TaskStatuses;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.control.RevisionList;
import org.skep.rules.OnDemandJobs;

/**
 * Starts and stops services. A stopped replicated service has zero replicas and the {@code resting} flag in its spec, and
 * another service has the {@code stopped} flag. The service's next tasks reuse the containers.
 */
public record ServiceStartStop(Control control, InstantSource clock, Session session) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** Starts a service that is stopped or has exited. */
    public Service start(Service service) {
        return hasLiveTasks(service) ? service : update(service, this::startedSpec);
    }

    /** Replaces the service's containers. */
    public Service recreate(Service service) {
        return update(service, this::startedSpec);
    }

    /** Does not change a job that runs at each update. */
    public Service stop(Service service) {
        return update(service, current -> {
            ServiceSpec spec = current.getSpec();
            if (spec.hasReplicated()) {
                return hasZeroReplicas(current)
                        ? spec
                        : withReplicas(current, 0, spec.getTask().getForceUpdate());
            }
            return spec.toBuilder()
                    .setStopped(spec.hasGlobal() || OnDemandJobs.isOnDemand(spec))
                    .build();
        });
    }

    /** Gives a stopped service the specification that it had before the stop. */
    public Service resume(Service service) {
        return update(
                service,
                current -> hasZeroReplicas(current)
                                && current.getSpec().getReplicated().getResting()
                        ? withReplicas(
                                current,
                                replicasBeforeStop(current),
                                current.getSpec().getTask().getForceUpdate())
                        : current.getSpec().toBuilder().clearStopped().build());
    }

    /** @return false if a service is still running after the timeout */
    public boolean awaitStopped(List<Service> services, Duration timeout) throws InterruptedException {
        return WaitLoop.every(POLL_INTERVAL, () -> services.stream().noneMatch(this::hasLiveTasks))
                .deadline(clock, clock.instant().plus(timeout))
                .until(stopped -> stopped);
    }

    /** Waits until none of these services has a running task, and warns about tasks on nodes that are down. */
    public void awaitStopped(List<Service> services) throws InterruptedException {
        WaitLoop.every(POLL_INTERVAL, () -> services.stream().noneMatch(this::hasLiveTasks))
                .until(stopped -> stopped);
        DownNodes down = new DownNodes(control);
        for (Service service : services) {
            List<Task> tasksOnDownNodes = control.tasks().allOfService(service.getId()).stream()
                    .filter(task -> TaskStatuses.isLive(task) && down.contains(task.getNodeId()))
                    .toList();
            down.warn(tasksOnDownNodes, session);
        }
    }

    /** Waits until all of these services run or have completed. */
    public void awaitStarted(String project, List<Service> services, DeploymentTracker.Options options, boolean quiet)
            throws InterruptedException {
        Map<String, Goal> goals = new LinkedHashMap<>();
        services.forEach(service -> goals.put(service.getId(), Goal.RUNNING));

        new StackConvergence(control, clock, session, options).await(project, goals, quiet);
    }

    private Service update(Service service, Function<Service, ServiceSpec> newSpec) {
        return ConflictRetry.run(() -> {
            Service current = control.services().get(service.getId());
            ServiceSpec spec = newSpec.apply(current);
            return spec.equals(current.getSpec())
                    ? current
                    : control.services()
                            .update(
                                    current.getId(),
                                    current.getMeta().getVersion().getIndex(),
                                    spec,
                                    Requesters.of(session));
        });
    }

    /**
     * Returns the spec that starts the service: restores the replica count from before the stop, and increments the
     * force-update counter to get new tasks. A service that was scaled to zero, rather than stopped, is left unchanged.
     */
    private ServiceSpec startedSpec(Service current) {
        if (hasZeroReplicas(current) && !current.getSpec().getReplicated().getResting()) {
            return current.getSpec();
        }
        long replicas = current.getSpec().getReplicated().getReplicas();
        return withReplicas(
                current,
                replicas > 0 ? replicas : replicasBeforeStop(current),
                current.getSpec().getTask().getForceUpdate() + 1);
    }

    /**
     * Returns the replica count from before the service was stopped. Older Skep versions did not record that count, so
     * fall back to the service's history.
     */
    private long replicasBeforeStop(Service current) {
        if (current.getReplicasBeforeStop() > 0) {
            return current.getReplicasBeforeStop();
        }
        return control
                .leader()
                .list(
                        leader -> leader.getServiceHistory(LeaderStub.reference(current.getId())),
                        RevisionList::getRevisionsList)
                .stream()
                .map(revision -> revision.getSpec().getReplicated().getReplicas())
                .filter(replicas -> replicas > 0)
                .findFirst()
                .orElse(1L);
    }

    private static boolean hasZeroReplicas(Service current) {
        return current.getSpec().hasReplicated()
                && current.getSpec().getReplicated().getReplicas() == 0;
    }

    private static ServiceSpec withReplicas(Service current, long replicas, long forceUpdate) {
        ServiceSpec.Builder changed = current.getSpec().toBuilder();
        changed.getReplicatedBuilder().setReplicas(replicas).setResting(replicas == 0);
        changed.getTaskBuilder().setForceUpdate(forceUpdate);
        return changed.build();
    }

    public boolean hasLiveTasks(Service service) {
        DownNodes down = new DownNodes(control);
        return control.tasks().allOfService(service.getId()).stream()
                .anyMatch(task -> TaskStatuses.isLive(task) && !down.contains(task.getNodeId()));
    }
}
