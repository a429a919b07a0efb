package org.skep.backups.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.backups.SampleServices.service;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.backups.SimulatedSwarm;
import org.skep.control.testing.FakeSession;
import org.skep.protocol.Annotations;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.stacks.StackMembers;

@Timeout(120)
class RestoreWaiterTest {

    private final SimulatedSwarm swarm = SimulatedSwarm.create();
    private final FakeSession session = new FakeSession();

    @BeforeEach
    void join() throws InterruptedException {
        swarm.join("host1");
        swarm.deploy(service("db", "app:1", "rows"));
    }

    private void markAsMissing(String name) {
        swarm.manager.update(tx -> {
            Volume.Builder volume = tx.volumes().named(name).orElseThrow().toBuilder();
            volume.getPendingRestoreBuilder().setObstacle("the backup lacks the data");
            tx.update(volume.build());
            return volume;
        });
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    private void await() throws InterruptedException {
        new RestoreWaiter(
                        swarm.plugin,
                        swarm.manager,
                        StackMembers.ANY_STACK,
                        new ProgressLines(session),
                        new Poller(swarm::now, swarm::advance))
                .await(List.of());
    }

    @Test
    void warnsAboutAMissingVolumeThatNoServiceUses() throws InterruptedException {
        swarm.volumes.create(VolumeSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName("old"))
                .build());
        markAsMissing("old");

        await();

        assertThat(session.stderr())
                .contains(
                        "service db: running",
                        "Warning: volume old, which no service uses, is not restored: the backup lacks");
    }

    @Test
    void failsIfAServiceUsesTheMissingVolume() {
        markAsMissing("rows");

        assertThatThrownBy(this::await).hasMessageContaining("the services of volume rows wait");
    }
}
