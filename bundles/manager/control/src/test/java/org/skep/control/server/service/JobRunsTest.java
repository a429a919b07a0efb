package org.skep.control.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.server.ManagerFixture.spec;
import static org.skep.control.testing.Users.ANN;

import java.time.Instant;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.JobRun;
import org.skep.protocol.JobStatus;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.StartOrder;

/** Tests how changes to a service affect the runs of an on-demand job. */
class JobRunsTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers);

    private static ServiceSpec job() {
        ServiceSpec.Builder job = spec("report").toBuilder();
        job.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
        return job.build();
    }

    private static ServiceSpec scheduled(String expression) {
        ServiceSpec.Builder job = job().toBuilder();
        job.getAnnotationsBuilder().putLabels("skep.schedule", expression);
        return job.build();
    }

    private static ServiceSpec dependent(Condition condition) {
        return spec("web").toBuilder()
                .addDependsOn(
                        ServiceDependency.newBuilder().setService("report").setCondition(condition))
                .build();
    }

    private Service stored() {
        return manager.store.view().services().named("report").orElseThrow();
    }

    private long version() {
        return stored().getMeta().getVersion().getIndex();
    }

    private JobStatus update(ServiceSpec spec) {
        return services.update(stored().getId(), version(), spec, ANN).getJobStatus();
    }

    private void startRun() {
        Service job = stored();
        manager.store.write(tx -> JobRuns.start(tx, job, "test", NOW));
    }

    @Test
    void createUpdateAndRollbackStartNoRun() {
        JobStatus created = services.create(scheduled("@daily"), ANN).getJobStatus();
        assertThat(created.getRunsList()).isEmpty();
        assertThat(created.hasLastExecution()).isFalse();

        startRun();
        JobStatus running = stored().getJobStatus();
        assertThat(running.getRunsList()).extracting(JobRun::getNumber).containsExactly(1L);
        assertThat(update(scheduled("@hourly"))).isEqualTo(running);
        assertThat(update(scheduled("@hourly"))).isEqualTo(running);
        Service rolledBack = services.rollback(stored().getId(), version(), OptionalLong.empty(), ANN);
        assertThat(rolledBack.getJobStatus()).isEqualTo(running);
    }

    @Test
    void jobThatLosesItsScheduleRunsAsAnOrdinaryJobOnlyOnRequest() {
        services.create(scheduled("@daily"), ANN);
        startRun();
        JobStatus running = stored().getJobStatus();

        assertThat(update(job())).isEqualTo(running);
        assertThat(stored().getSpec().getAnnotations().getLabelsMap()).containsEntry("skep.on-demand", "true");

        assertThat(update(job())).as("the same file, from Docker's client").isEqualTo(running);

        ServiceSpec.Builder withoutLabel = stored().getSpec().toBuilder();
        withoutLabel.getAnnotationsBuilder().removeLabels("skep.on-demand");
        JobStatus status = update(withoutLabel.build());
        assertThat(stored().getSpec().getAnnotations().getLabelsMap()).isEmpty();
        assertThat(status.getJobIteration().getIndex()).isEqualTo(2);
        assertThat(status.getRunsList()).isEmpty();
        assertRefused("NOT_ON_DEMAND", "cannot run service report", this::startRun);
    }

    @Test
    void limitsActiveRuns() {
        services.create(scheduled("@daily"), ANN);
        for (int i = 0; i < 20; i++) {
            startRun();
        }
        assertRefused("TOO_MANY_RUNS", "20 runs are active", this::startRun);
    }

    @Test
    void noServiceCanWaitForAScheduledJobToComplete() {
        services.create(job(), ANN);
        Service web = services.create(dependent(Condition.COMPLETED), ANN);
        assertRefused("INVALID_DEPENDENCY", "service web cannot wait", () -> update(scheduled("@daily")));

        manager.store.write(tx -> ServiceWriter.remove(tx, web));
        update(scheduled("@daily"));
        ServiceSpec waiting = dependent(Condition.COMPLETED);
        assertRefused("INVALID_DEPENDENCY", "service web cannot wait", () -> services.create(waiting, ANN));
    }

    @Test
    void otherDependenciesOnAScheduledJobAreMet() {
        services.create(scheduled("@daily"), ANN);
        Service web = services.create(dependent(Condition.STARTED), ANN);

        assertThat(new StartOrder(manager.store.view()).obstacleForReplacement(web, web, Instant.EPOCH))
                .isEmpty();
    }
}
