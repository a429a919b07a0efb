package org.skep.alerts.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class AlertCheckTest {

    private final TestSwarm swarm = new TestSwarm();

    @AfterEach
    void close() {
        swarm.close();
    }

    @Test
    void namesTheServiceThatIsStuckAfterTheLossOfANode() {
        String worker = swarm.addNode("worker1");
        swarm.deploy(TestService.replicated("web", 2).reserveCpus(40));
        swarm.runTasks("web");
        swarm.setNodeDown(worker, true);
        swarm.advance(Duration.ofMinutes(2));

        assertStuckOnce();
    }

    @Test
    void namesAServiceWithItsOwnAlertOnlyOnce() {
        swarm.deploy(TestService.replicated("web", 1).reserveCpus(100));
        swarm.advance(Duration.ofMinutes(2));

        assertStuckOnce();
    }

    private void assertStuckOnce() {
        assertThat(new AlertCheck(swarm.swarm()).run()).singleElement().satisfies(finding -> {
            assertThat(finding.error()).isTrue();
            assertThat(finding.problem()).startsWith("Service web is stuck");
            assertThat(finding.fix()).contains("insufficient resources", "service explain web");
        });
    }
}
