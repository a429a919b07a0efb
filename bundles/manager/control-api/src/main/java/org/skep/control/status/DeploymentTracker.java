package org.skep.control.status;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.control.status.DeploymentStatus.Result;
import org.skep.control.status.ServiceStatus.State;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;

/**
 * Decides whether the services that a command waits for have succeeded, have failed, or are still making progress.
 * Every command that waits uses these rules. The caller supplies each service's status and the time. Not thread-safe.
 *
 * <p>A failed service does not end the wait while another service makes progress, because the failed service may
 * recover once the other service is up. A service that waits for a dependency counts as making progress while the
 * dependency makes progress.
 */
public final class DeploymentTracker {

    /**
     * If several services are tracked, how long a failure must last before it is reported. A service needs a moment to
     * react when another service comes up.
     */
    private static final Duration FAILURE_DELAY = Duration.ofSeconds(1);

    private final Options options;
    private final Map<String, ServiceTracker> trackers = new LinkedHashMap<>();
    private final Set<String> servicesSeenUp = new HashSet<>();
    private Optional<Instant> stalledSince = Optional.empty();
    private Set<String> lastInvolved = Set.of();

    /**
     * @param requireHealthy false to accept a container that runs but is unhealthy, unless a dependent service requires
     *     it to be healthy
     * @param deadline {@link Instant#MAX} for none
     */
    public record Options(boolean requireHealthy, Instant deadline) {
        public static final Options DEFAULT = new Options(true, Instant.MAX);
    }

    public DeploymentTracker(Options options) {
        this.options = options;
    }

    /** Records a snapshot of a service's status. Only the goal of the first call for each service is used. */
    public void observe(Goal goal, ServiceState snapshot, Instant now) {
        ServiceTracker tracker = trackers.get(snapshot.name());
        if (tracker == null) {
            trackers.put(snapshot.name(), new ServiceTracker(goal, snapshot, now));
            return;
        }
        boolean firstTimeUp = snapshot.complete() && servicesSeenUp.add(snapshot.name());
        if (firstTimeUp && !tracker.serviceState().complete()) {
            // Give the other services another attempt, because services without depends_on often crash until the
            // services that they use are up.
            trackers.values().stream().filter(other -> other != tracker).forEach(ServiceTracker::allowAnotherAttempt);
        }
        tracker.observe(snapshot, now);
    }

    /** Forgets a dependency that was removed. */
    public void forget(String name) {
        trackers.remove(name);
    }

    /** The names of services that must also be observed, as {@link Goal#DEPENDENCY}, because a service waits for them. */
    public Set<String> missingDependencies() {
        return trackers.values().stream()
                .map(ServiceTracker::serviceState)
                .filter(ServiceState::waiting)
                .flatMap(DeploymentTracker::dependencies)
                .map(ServiceDependency::getService)
                .filter(name -> !trackers.containsKey(name))
                .collect(Collectors.toSet());
    }

    public DeploymentStatus status(Instant now) {
        Map<String, ServiceStatus> all = new LinkedHashMap<>();
        trackers.forEach((name, tracker) -> all.put(name, tracker.status(requirements(tracker), now)));
        List<ServiceStatus> services = all.values().stream()
                .filter(service -> trackers.get(service.name()).goal() != Goal.DEPENDENCY)
                .toList();
        boolean pastDeadline = !now.isBefore(options.deadline());
        // At the deadline, a service whose tasks run without a restart counts as succeeded, even if its monitoring
        // period is not over.
        List<ServiceStatus> unfinished = services.stream()
                .filter(service -> service.state() != State.SUCCEEDED)
                .filter(service -> !(pastDeadline && service.state() == State.VERIFYING && !service.restarted()))
                .toList();
        if (unfinished.isEmpty()) {
            return new DeploymentStatus(Result.SUCCEEDED, services, List.of(), List.of());
        }
        List<ServiceStatus> involved = withDependencies(unfinished, all);
        Set<String> names = involved.stream().map(ServiceStatus::name).collect(Collectors.toSet());
        if (!names.containsAll(lastInvolved)) {
            // A service has recovered, and its dependents need time to react.
            stalledSince = Optional.empty();
        }
        lastInvolved = names;
        boolean failed = hasStalled(involved, now);
        if (!failed && !pastDeadline) {
            return new DeploymentStatus(Result.IN_PROGRESS, services, List.of(), List.of());
        }
        Map<Boolean, List<ServiceStatus>> byWaiting = involved.stream()
                .collect(Collectors.partitioningBy(service -> service.state() == State.WAITING
                        && dependencies(service.serviceState()).anyMatch(other -> names.contains(other.getService()))));
        return new DeploymentStatus(
                failed ? Result.FAILED : Result.TIMED_OUT, services, byWaiting.get(false), byWaiting.get(true));
    }

    /** Adds the unfinished services that the given services wait for, directly or indirectly. */
    private static List<ServiceStatus> withDependencies(
            List<ServiceStatus> unfinished, Map<String, ServiceStatus> all) {
        Map<String, ServiceStatus> involved = new LinkedHashMap<>();
        unfinished.forEach(service -> addWithDependencies(service, all, involved));
        return List.copyOf(involved.values());
    }

    private static void addWithDependencies(
            ServiceStatus service, Map<String, ServiceStatus> all, Map<String, ServiceStatus> involved) {
        if (involved.putIfAbsent(service.name(), service) == null && service.state() == State.WAITING) {
            dependencies(service.serviceState())
                    .map(dependency -> all.get(dependency.getService()))
                    .filter(other -> other != null && other.state() != State.SUCCEEDED)
                    .forEach(other -> addWithDependencies(other, all, involved));
        }
    }

    private boolean hasStalled(List<ServiceStatus> involved, Instant now) {
        if (involved.stream()
                .anyMatch(service -> service.state() == State.IN_PROGRESS || service.state() == State.VERIFYING)) {
            stalledSince = Optional.empty();
            return false;
        }
        Instant since = stalledSince.orElse(now);
        stalledSince = Optional.of(since);
        // If no service has failed, either a dependency condition can never be met, or the scheduler has not yet
        // noticed that it is met. Wait longer to tell these cases apart.
        Duration delay = involved.stream().noneMatch(service -> service.state() == State.FAILED)
                ? SlotEvaluator.PENDING_TIMEOUT
                : trackers.size() > 1 ? FAILURE_DELAY : Duration.ZERO;
        return !now.isBefore(since.plus(delay));
    }

    private ServiceTracker.Requirements requirements(ServiceTracker tracker) {
        ServiceState snapshot = tracker.serviceState();
        boolean runsOnce = TaskStatuses.runsOnce(snapshot.service().getSpec().getTask());
        // A command that only observes and has a deadline keeps waiting for tasks that fit on no node.
        boolean observesOnly = tracker.goal() == Goal.CONVERGED || tracker.goal() == Goal.UPDATED;
        boolean mustComplete =
                dependents(snapshot, Condition.COMPLETED).anyMatch(dependent -> runsOnce || dependent.waiting());
        // Ignore the health check of a container that only has to complete.
        boolean mustBeHealthy = options.requireHealthy() && !mustComplete
                || dependents(snapshot, Condition.HEALTHY).findAny().isPresent();
        return new ServiceTracker.Requirements(
                mustBeHealthy, mustComplete, observesOnly && !options.deadline().equals(Instant.MAX));
    }

    /** Returns the tracked services that depend on the given service with this condition. */
    private Stream<ServiceState> dependents(ServiceState snapshot, Condition condition) {
        return trackers.values().stream()
                .map(ServiceTracker::serviceState)
                .filter(other -> dependencies(other)
                        .anyMatch(dependency -> dependency.getCondition() == condition
                                && dependency.getService().equals(snapshot.name())));
    }

    /** Includes the indirect dependencies whose pre-start steps hold the service back. */
    private static Stream<ServiceDependency> dependencies(ServiceState snapshot) {
        Stream<ServiceDependency> withSteps = snapshot.service().getHeldByList().stream()
                .map(steps -> ServiceDependency.newBuilder()
                        .setService(steps.getService())
                        .build());
        return Stream.concat(snapshot.service().getSpec().getDependsOnList().stream(), withSteps);
    }
}
