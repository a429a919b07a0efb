package org.example.controller;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class ServiceCounterTest {

    @Test
    void reportsEachChangeOnceAcrossLeaders() {
        try (TestSwarm swarm = new TestSwarm()) {
            swarm.start(new ServiceCounter());

            swarm.deploy(TestService.replicated("web", 1));
            swarm.changeLeader();
            swarm.deploy(TestService.replicated("db", 1));

            assertThat(swarm.events())
                    .extracting(event -> event.attributes().get("count"))
                    .containsExactly("1", "2");
        }
    }
}
