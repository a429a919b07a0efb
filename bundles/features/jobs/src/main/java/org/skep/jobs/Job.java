package org.skep.jobs;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;

/** A scheduled or on-demand job, with the stored state of its schedule. */
record Job(ServiceInfo service, ScheduleState state) {

    private static final Index<ServiceInfo> ON_DEMAND = Index.matching(Job::isOnDemand);

    /** Returns the IDs of the services whose definition, runs or schedule state have changed. */
    static List<String> changed(SwarmChanges changes) {
        return Stream.concat(changes.serviceIds().stream(), changes.resourceNames(ScheduleState.TYPE).stream())
                .toList();
    }

    static Optional<Job> find(SwarmView view, String serviceId) {
        return view.service(serviceId).filter(Job::isOnDemand).map(service -> of(view, service));
    }

    /** Returns all jobs, sorted by name. */
    static List<Job> all(SwarmView view) {
        return view.servicesBy(ON_DEMAND).stream()
                .sorted(Comparator.comparing(ServiceInfo::name))
                .map(service -> of(view, service))
                .toList();
    }

    /** Returns the jobs in this node's copy of the state. A node that is not a manager has none. */
    static List<Job> allLocal(Swarm swarm) {
        try {
            return all(swarm.localView());
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_A_MANAGER)) {
                return List.of();
            }
            throw e;
        }
    }

    /** Finds the job that a command names by its name, its ID or a prefix of its ID. */
    static Job resolve(SwarmView view, String reference) {
        ServiceInfo service = view.service(reference).orElseGet(() -> withIdPrefix(view, reference));
        if (!isOnDemand(service)) {
            throw SkepException.user(
                    "NOT_ON_DEMAND",
                    "service " + service.name() + " is not a scheduled or on-demand job",
                    service.definition().job()
                            ? "to run this job again, use \"service update --force\""
                            : "create a job with --schedule or --on-demand");
        }
        return of(view, service);
    }

    private static ServiceInfo withIdPrefix(SwarmView view, String prefix) {
        List<ServiceInfo> matches = view.services().stream()
                .filter(service -> !prefix.isEmpty() && service.id().startsWith(prefix))
                .toList();
        if (matches.size() != 1) {
            throw SkepException.user(
                    ErrorCodes.NOT_FOUND,
                    "no such service: " + JobText.printable(prefix),
                    matches.isEmpty() ? "see \"service ls\"" : "several IDs start with this text");
        }
        return matches.get(0);
    }

    private static boolean isOnDemand(ServiceInfo service) {
        return service.definition().onDemand();
    }

    /** Ignores a state from a backup, because the lost swarm may have started the runs that are due in that state. */
    private static Job of(SwarmView view, ServiceInfo service) {
        ScheduleState stored = view.get(ScheduleState.TYPE, service.id()).orElse(ScheduleState.NONE);
        return new Job(service, stored.serviceCreatedAt().equals(service.createdAt()) ? stored : ScheduleState.NONE);
    }

    String id() {
        return service.id();
    }

    String name() {
        return service.name();
    }

    JobOptions options() {
        return new JobOptions(service.definition());
    }

    /** Returns the runs that have not ended, newest first. */
    List<RunInfo> activeRuns() {
        return service.runs().stream()
                .filter(run -> run.state() == RunInfo.State.RUNNING)
                .toList();
    }

    Optional<RunInfo> lastRun() {
        return service.runs().stream().findFirst();
    }

    /** Returns the next due time; empty also while the leader has not acted on changed options. */
    Optional<Instant> nextDue() {
        return state.nextDue().filter(due -> state.matches(options()));
    }

    /** Returns when a run times out; empty if the job has no timeout. */
    Optional<Instant> deadline(RunInfo run) {
        return options().timeout().map(limit -> run.startedAt().plus(limit));
    }

    /** Returns the last skipped due time, unless a run has started since that time. */
    Optional<ScheduleState.Skipped> skippedSinceLastRun() {
        Instant lastStart = lastRun().map(RunInfo::startedAt).orElse(Instant.MIN);
        return state.skipped().stream().findFirst().filter(last -> last.due().isAfter(lastStart));
    }
}
