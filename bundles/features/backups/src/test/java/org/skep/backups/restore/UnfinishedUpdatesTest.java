package org.skep.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.backups.SampleServices.service;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.backups.SampleServices;
import org.skep.backups.SimulatedSwarm;
import org.skep.protocol.revision.StackRelease;
import org.skep.stacks.StackMembers;

@Timeout(120)
class UnfinishedUpdatesTest {

    private SimulatedSwarm swarm = SimulatedSwarm.create();

    @BeforeEach
    void deploy() throws InterruptedException {
        swarm.join("host1");
        SampleServices.deployUnfinishedUpdates(swarm);
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    private void rebuild() throws InterruptedException {
        swarm = swarm.rebuild(1, false);
        swarm.join("host2");
    }

    @Test
    void servicesReturnToTheRevisionOfTheirOldTasks() throws InterruptedException {
        rebuild();

        assertThat(SampleServices.UNFINISHED).allSatisfy(name -> {
            assertThat(swarm.runningImages(name)).containsExactly("app:1");
            assertThat(swarm.services.history(name).get(0).getRollbackTo()).isEqualTo(1);
        });
        assertThat(swarm.stacks
                        .history(SimulatedSwarm.STACK)
                        .get(0)
                        .getRelease()
                        .getResult())
                .isEqualTo(StackRelease.Result.FAILED);
    }

    @Test
    void describesTheRollbacksOfTheSelectedStack() throws InterruptedException {
        UnfinishedUpdates updates = new UnfinishedUpdates(swarm.backUp());

        assertThat(updates.describe(StackMembers.ANY_STACK))
                .isEqualTo(SampleServices.UNFINISHED.stream()
                        .map(name -> "  service " + name + ": rolled back, because its update had not finished")
                        .toList())
                .isEqualTo(updates.describe(SimulatedSwarm.STACK));
        assertThat(updates.describe("other")).isEmpty();
    }

    @Test
    void keepsAFinishedUpdate() throws InterruptedException {
        swarm.deploy(service("crash", "app:4"));
        rebuild();

        assertThat(swarm.runningImages("crash")).containsExactly("app:4");
        assertThat(swarm.services.history("crash").get(0).getRollbackTo()).isZero();
    }

    @Test
    void keepsTheNumberOfReplicas() throws InterruptedException {
        for (String name : SampleServices.UNFINISHED) {
            swarm.update(name, spec -> spec.getReplicatedBuilder().setReplicas(2));
        }
        rebuild();

        assertThat(SampleServices.UNFINISHED)
                .allSatisfy(name -> assertThat(swarm.runningImages(name)).containsExactly("app:1", "app:1"));
    }
}
