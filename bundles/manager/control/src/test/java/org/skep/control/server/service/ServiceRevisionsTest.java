package org.skep.control.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.server.ManagerFixture.spec;
import static org.skep.control.testing.Users.ANN;

import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.GlobalJob;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;

/** Tests the revision history and the rollbacks of {@link ServiceOperations}. */
class ServiceRevisionsTest {

    private static final Requester BEN = Requester.newBuilder().setUser("ben").build();

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry());

    private Service withImage(Service service, String image, Requester by) {
        ServiceSpec.Builder changed = service.getSpec().toBuilder();
        changed.getTaskBuilder().getContainerBuilder().setImage(image);
        return services.update(service.getId(), version(service), changed.build(), by);
    }

    private Service rollback(Service service, OptionalLong revision) {
        return services.rollback(service.getId(), version(service), revision, ANN);
    }

    private static long version(Service service) {
        return service.getMeta().getVersion().getIndex();
    }

    @Test
    void eachSpecificationIsARevision() {
        Service web = services.create(spec("web"), ANN);
        Service changed = withImage(web, "nginx:2", BEN);

        assertThat(services.history("web")).extracting(Revision::getNumber).containsExactly(2L, 1L);
        assertThat(services.history("web")).extracting(Revision::getBy).containsExactly(BEN, ANN);
        assertThat(services.history("web"))
                .extracting(Revision::getSpec)
                .containsExactly(changed.getSpec(), web.getSpec());
    }

    @Test
    void aStoppedServiceKeepsItsNumberOfReplicasBeyondTheHistory() {
        ServiceSpec.Builder changed = spec("web").toBuilder();
        changed.getReplicatedBuilder().setReplicas(2);
        Service web = services.create(changed.build(), ANN);
        changed.getReplicatedBuilder().setReplicas(0).setResting(true);
        web = services.update(web.getId(), version(web), changed.build(), ANN);
        for (int i = 0; i < 21; i++) {
            web = withImage(web, "nginx:" + i, ANN);
        }
        assertThat(web.getReplicasBeforeStop()).isEqualTo(2);

        changed.getReplicatedBuilder().setReplicas(1).setResting(false);
        assertThat(services.update(web.getId(), version(web), changed.build(), ANN)
                        .getReplicasBeforeStop())
                .isZero();
    }

    /** Changes the service as {@code compose stop}, {@code start} and {@code up --force-recreate} do. */
    private Service withReplicas(Service service, long replicas) {
        ServiceSpec.Builder changed = service.getSpec().toBuilder();
        changed.getReplicatedBuilder().setReplicas(replicas).setResting(replicas == 0);
        changed.getTaskBuilder().setForceUpdate(changed.getTask().getForceUpdate() + Math.min(1, replicas));
        return services.update(service.getId(), version(service), changed.build(), ANN);
    }

    @Test
    void startingAStoppedServiceRunsOnlyUnfinishedPreStartSteps() {
        ServiceSpec.Builder spec = spec("web").toBuilder();
        spec.getTaskBuilder().addPreStartBuilder().addCommand("migrate");
        Service.Builder migrated = services.create(spec.build(), ANN).toBuilder();
        PreStartSteps.completeStep(migrated);
        manager.store.write(tx -> tx.update(migrated.build()));
        Service web = manager.store.view().services().get(migrated.getId()).orElseThrow();

        Service restarted = withReplicas(withReplicas(web, 0), 1);
        assertThat(PreStartSteps.isUnfinished(restarted)).isFalse();

        Service recreated = withReplicas(restarted, 1);
        assertThat(PreStartSteps.isUnfinished(recreated)).isTrue();

        Service restartedDuringStep = withReplicas(withReplicas(recreated, 0), 1);
        assertThat(PreStartSteps.isUnfinished(restartedDuringStep)).isTrue();
    }

    @Test
    void unchangedUpdateAddsNoRevision() {
        Service web = withImage(services.create(spec("web"), ANN), "nginx:2", ANN);

        Service same = services.update(web.getId(), version(web), web.getSpec(), ANN);

        assertThat(services.history("web")).hasSize(2);
        assertThat(same.getPreviousSpec()).isEqualTo(web.getPreviousSpec());
    }

    @Test
    void rollsBackToTheSpecificationBefore() {
        Service web = services.create(spec("web"), ANN);

        Service back = rollback(withImage(web, "nginx:2", ANN), OptionalLong.empty());

        assertThat(back.getSpec()).isEqualTo(web.getSpec());
        assertThat(services.history("web").get(0).getNumber()).isEqualTo(3);
        assertThat(services.history("web").get(0).getRollbackTo()).isEqualTo(1);
    }

    @Test
    void rollsBackToAnyRevision() {
        Service first = services.create(spec("web"), ANN);
        Service third = withImage(withImage(first, "nginx:2", ANN), "nginx:3", ANN);

        Service back = rollback(third, OptionalLong.of(1));

        assertThat(back.getSpec()).isEqualTo(first.getSpec());
        assertThat(back.getSpecVersion()).isNotEqualTo(third.getSpecVersion());
        assertThat(back.getPreviousSpec()).isEqualTo(third.getSpec());
        assertThat(back.getUpdateStatus().getState()).isEqualTo(UpdateStatus.UpdateState.ROLLBACK_STARTED);
        assertThat(back.getRevision()).isEqualTo(4);
        assertThat(services.history("web").get(0).getRollbackTo()).isEqualTo(1);
    }

    @Test
    void rejectsUnknownRevision() {
        Service web = withImage(services.create(spec("web"), ANN), "nginx:2", ANN);

        assertRefused("NO_SUCH_REVISION", "revision 7", () -> rollback(web, OptionalLong.of(7)));
        assertRefused("NO_SUCH_REVISION", "is already at revision 2", () -> rollback(web, OptionalLong.of(2)));
    }

    @Test
    void removesHistoryWithService() {
        services.create(spec("web"), ANN);

        services.remove("web");

        assertThat(manager.store.view().revisions().all()).isEmpty();
    }

    @Test
    void findsHistoryByReference() {
        Service web = services.create(spec("web"), ANN);

        assertThat(services.history(web.getId())).hasSize(1);
        assertRefused("NOT_FOUND", "no such service: db", () -> services.history("db"));
    }

    @Test
    void eachUpdateRerunsJob() {
        ServiceSpec spec = spec("job").toBuilder()
                .setGlobalJob(GlobalJob.getDefaultInstance())
                .build();
        Service job = services.create(spec, ANN);
        Service same = services.update(job.getId(), version(job), job.getSpec(), ANN);
        Service changed = withImage(same, "nginx:2", ANN);
        Service back = rollback(changed, OptionalLong.empty());

        assertThat(Stream.of(job, same, changed, back))
                .extracting(service -> service.getJobStatus().getJobIteration().getIndex())
                .containsExactly(0L, 1L, 2L, 3L);
        assertThat(back.getJobStatus().hasLastExecution()).isTrue();
        assertThat(back.hasUpdateStatus()).as("a job has no update status").isFalse();
        assertThat(services.create(spec("web"), ANN).hasJobStatus()).isFalse();
    }
}
