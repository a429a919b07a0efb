package org.skep.rules;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.util.Sha256;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigReference;
import org.skep.protocol.JobStatus;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.SecretReference;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Times;
import org.skep.protocol.stack.StackChange;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Decides whether the current version of a job has run, and when the job must run again. A version is a
 * {@linkplain ProgramHistory program} with the content of its configs. Secrets are not a part of the version, because a
 * rotation changes how a job gets access, and not the job's work.
 */
public record JobVersions(View view) {

    /** Whether this version of a job, or of a service that runs once, has completed before. */
    public boolean hasCompleted(Service service, ServiceSpec spec) {
        return ProgramHistory.hasCompleted(service, version(spec));
    }

    /** Call this before the specification of {@code before} is replaced. */
    public void recordIfCompleted(Service.Builder changed, Service before) {
        if (new StartOrder(view).hasCompleted(before) && !ProgramHistory.isOutdated(before)) {
            ProgramHistory.addCompleted(changed, version(before.getSpec()));
        }
    }

    /** Call this for a job that gets a new specification without a new execution. */
    public void recordChange(Service.Builder changed, Service before) {
        JobStatus status = before.getJobStatus();
        String executed =
                ProgramHistory.isOutdated(before) ? status.getOutdated().getVersion() : version(before.getSpec());
        boolean begun = ProgramHistory.isSkipped(before)
                || view.tasks().ofService(before.getId()).stream()
                        .anyMatch(task -> task.getJobIteration().equals(status.getJobIteration()));
        changed.getJobStatusBuilder().clearOutdated();
        if (begun && !executed.equals(version(changed.getSpec()))) {
            changed.getJobStatusBuilder()
                    .getOutdatedBuilder()
                    .setIteration(status.getJobIteration().getIndex())
                    .setVersion(executed);
        }
    }

    /** Begins an execution, unless the service is not a job, or runs only on demand. */
    public static void startNextIteration(Service.Builder job, Timestamp now) {
        if (runsOnChange(job.getSpec())) {
            job.getJobStatusBuilder()
                    .clearRuns()
                    .clearOutdated()
                    .setLastExecution(now)
                    .getJobIterationBuilder()
                    .setIndex(job.getJobStatus().getJobIteration().getIndex() + 1);
        }
    }

    /** Whether the service is a job that an update runs. */
    public static boolean runsOnChange(ServiceSpec spec) {
        return (spec.hasReplicatedJob() || spec.hasGlobalJob()) && !OnDemandJobs.isOnDemand(spec);
    }

    /**
     * Runs a job if its current version has not run, and a service waits for the job.
     *
     * @return whether an execution has begun
     */
    public static boolean runIfAwaited(Transaction tx, String name) {
        Optional<Service> job = tx.services()
                .named(name)
                .filter(ProgramHistory::isOutdated)
                .filter(any -> new JobVersions(tx).isAwaited(name));
        job.map(Service::toBuilder).ifPresent(changed -> {
            startNextIteration(changed, Times.timestamp(Instant.now()));
            tx.update(changed.build());
        });
        return job.isPresent();
    }

    /** Runs the job of a stack's change if that is required, and returns the change with the decision. */
    public static StackChange runIfAwaited(Transaction tx, StackChange change) {
        Optional<Service> job = tx.services().get(change.getId()).filter(service -> runsOnChange(service.getSpec()));
        if (job.isEmpty()) {
            return change;
        }
        ServiceSpec spec = job.get().getSpec();
        if (runIfAwaited(tx, change.getName())) {
            return change.toBuilder()
                    .setAction(StackChange.Action.UPDATE)
                    .setBefore(change.hasBefore() ? change.getBefore() : spec)
                    .setAfter(spec)
                    .setRestarts(true)
                    .build();
        }
        boolean notRun = ProgramHistory.isOutdated(job.get())
                || change.hasBefore()
                        && !change.getRestarts()
                        && !secrets(change.getBefore()).equals(secrets(spec));
        return notRun
                ? change.toBuilder().setWarning(notRunWarning(change.getName())).build()
                : change;
    }

    private static List<SecretReference> secrets(ServiceSpec spec) {
        return spec.getTask().getContainer().getSecretsList();
    }

    /** Runs the jobs, if that is required, for which a service did not wait before its change. */
    public static void runAddedDependencies(Transaction tx, ServiceSpec before, ServiceSpec after) {
        after.getDependsOnList().stream()
                .filter(dependency -> !before.getDependsOnList().contains(dependency))
                .forEach(dependency -> runIfAwaited(tx, dependency.getService()));
    }

    public boolean isAwaited(String job) {
        return awaitedBy(new Dependents(view).waitingFor(job).stream().map(Service::getSpec))
                .anyMatch(job::equals);
    }

    /** Returns the names of the services for whose completion these services wait. */
    public static Stream<String> awaitedBy(Stream<ServiceSpec> services) {
        return services.flatMap(service -> service.getDependsOnList().stream())
                .filter(dependency -> dependency.getCondition() == ServiceDependency.Condition.COMPLETED)
                .map(ServiceDependency::getService)
                .distinct();
    }

    /** Returns the warning for a job that has changed without a new execution. */
    public static String notRunWarning(String job) {
        return "job " + job + " does not run again for its changes; to run the job, use \"service update --force " + job
                + "\"";
    }

    /** Uses the content of the configs, because a rollback may restore content under a new ID. */
    private String version(ServiceSpec spec) {
        MessageDigest digest = Sha256.newDigest();
        spec.getTask().getContainer().getConfigsList().stream()
                .sorted(Comparator.comparing(use -> use.getFile().getName()))
                .forEach(use -> {
                    digest.update(Sha256.of(use.getFile().getNameBytes().toByteArray()));
                    digest.update(Sha256.of(content(use).toByteArray()));
                });
        return ProgramHistory.version(spec.getTask(), HexFormat.of().formatHex(digest.digest()));
    }

    /** A reference without an ID stands for the newest version. */
    private ByteString content(ConfigReference use) {
        Optional<Config> config = use.getConfigId().isEmpty()
                ? view.configs().named(use.getConfigName()).stream()
                        .flatMap(first -> view.configs().withIdPrefix(first.getId()).stream())
                        .max(Comparator.comparingLong(
                                version -> version.getContentVersion().getNumber()))
                : view.configs().get(use.getConfigId());
        return config.map(found -> found.getSpec().getData()).orElse(use.getConfigIdBytes());
    }
}
