package org.example.controller;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class ImageReporterTest {

    @Test
    void reportsEachImageOnceAcrossLeaders() {
        try (TestSwarm swarm = new TestSwarm()) {
            swarm.start(new ImageReporter());

            swarm.deploy(TestService.replicated("web", 1).image("web:1"));
            swarm.changeLeader();
            swarm.deploy(TestService.replicated("web", 1).image("web:2"));

            assertThat(swarm.events())
                    .extracting(event -> event.attributes().get("image"))
                    .containsExactly("web:1", "web:2");
        }
    }
}
