package org.skep.control.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.testing.Users.ANN;

import java.util.OptionalLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateStatus.UpdateState;

/** Tests changes of a service that the user created with two replicas, and that a plug-in scaled to five. */
class ManagedScalingTest {

    private static final String OPTION = "skep.autoscale";

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry());

    @BeforeEach
    void createAndScale() {
        ServiceSpec.Builder spec = ManagerFixture.spec("web").toBuilder();
        spec.getAnnotationsBuilder().putLabels(OPTION, "max=9");
        spec.getReplicatedBuilder().setReplicas(2);
        services.create(spec.build(), ANN);
        scale(5);
    }

    private Service web() {
        return services.get("web");
    }

    private long version() {
        return web().getMeta().getVersion().getIndex();
    }

    private long replicas() {
        return web().getSpec().getReplicated().getReplicas();
    }

    private long declared() {
        return web().getManagedReplicas().getDeclared();
    }

    private void scale(long replicas) {
        Service web = web();
        manager.store.write(tx -> ManagedScaling.scale(tx, web, replicas, OPTION));
    }

    private void update(Consumer<ServiceSpec.Builder> change) {
        ServiceSpec.Builder spec = web().getSpec().toBuilder();
        change.accept(spec);
        services.update(web().getId(), version(), spec.build(), ANN);
    }

    private void updateImage() {
        update(spec -> spec.getTaskBuilder().getContainerBuilder().setImage("nginx:2"));
    }

    @Test
    void scalingAddsNoRevision() {
        Service before = web();

        scale(7);

        assertThat(replicas()).isEqualTo(7);
        assertThat(declared()).isEqualTo(2);
        assertThat(services.history("web")).hasSize(1);
        assertThat(web().getSpecVersion()).isEqualTo(before.getSpecVersion());
    }

    @Test
    void anUpdateAppliesEveryCount() {
        update(spec -> spec.getReplicatedBuilder().setReplicas(2));
        assertThat(replicas()).isEqualTo(2);

        update(spec -> spec.getReplicatedBuilder().setReplicas(3));
        assertThat(replicas()).isEqualTo(3);
        assertThat(declared()).isEqualTo(3);
    }

    @Test
    void otherChangesKeepTheDeclaredCount() {
        updateImage();
        update(spec -> spec.getReplicatedBuilder().setReplicas(0).setResting(true));
        update(spec -> spec.getReplicatedBuilder().setReplicas(5).setResting(false));

        assertThat(declared()).isEqualTo(2);
    }

    @Test
    void aRollbackKeepsTheCount() {
        updateImage();
        scale(7);

        services.rollback(web().getId(), version(), OptionalLong.of(1), ANN);

        assertThat(web().getSpec().getTask().getContainer().getImage()).isEqualTo("nginx:1.27");
        assertThat(replicas()).isEqualTo(7);
    }

    @Test
    void scalingDuringAnUpdateChangesTheRollbackTarget() {
        updateImage();
        Service.Builder updating = web().toBuilder();
        updating.getUpdateStatusBuilder().setState(UpdateState.UPDATING);
        manager.store.write(tx -> tx.update(updating.build()));

        scale(7);

        assertThat(web().getUpdateStatus().getState()).isEqualTo(UpdateState.UPDATING);
        assertThat(web().getPreviousSpec().getReplicated().getReplicas()).isEqualTo(7);
    }

    @Test
    void removingTheOptionEndsManagedScaling() {
        update(spec -> spec.getAnnotationsBuilder().removeLabels(OPTION));

        assertThat(replicas()).isEqualTo(5);
        assertThat(web().hasManagedReplicas()).isFalse();
        assertRefused("NOT_SCALABLE", OPTION, () -> scale(7));
    }

    @Test
    void rejectsAStoppedService() {
        update(spec -> spec.getReplicatedBuilder().setReplicas(0).setResting(true));

        assertRefused("NOT_SCALABLE", "must not be stopped", () -> scale(7));
    }
}
