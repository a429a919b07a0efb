package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests the plug-ins that extend the managers: alerts, the example autoscaler and scheduled jobs. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class ExtensionCases extends SharedSwarmCases {

    private static final String SCHEDULE_TRIGGER = "schedule ";

    ExtensionCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    /** Runs first, because the other tests cause alerts. */
    @Test
    @Order(1)
    void alertsAreDelivered() throws Exception {
        AlertsScenario.run(hosts, swarm);
    }

    @Test
    @Order(2)
    @LongTest
    void autoscalerGrowsAndShrinksAService() throws Exception {
        AutoscalerScenario.run(hosts, swarm);
    }

    @Test
    @Order(3)
    @LongTest
    void jobsRunOnScheduleAndOnDemand() {
        swarm.awaitHealthy();
        swarm.skep("service create --name tick --schedule '* * * * *' --schedule-overlap allow any true");
        VirtualHost leader = swarm.leader();
        leader.skepd().kill();
        Instant killed = Instant.now();
        leader.skepd().start();
        swarm.awaitHealthy();

        // The other checks use the time until the next full minute.
        assertThat(swarm.anyManager()
                        .skep("service create --name never --schedule '0 0 30 2 *' any true")
                        .expect(1)
                        .err())
                .contains("it is never due");
        assertOnlyServiceRunStartsAJob();
        assertFailedRunIsReported();

        List<String> triggers = SwarmFixture.awaitValue(
                        "a run after the leader change has succeeded",
                        Duration.ofMinutes(3),
                        () -> triggersIfSucceededAfter(killed))
                .orElseThrow();
        assertThat(triggers).doesNotHaveDuplicates();
        swarm.skep("service rm tick report broken");
    }

    private void assertOnlyServiceRunStartsAJob() {
        int distantMinute = LocalTime.now(ZoneOffset.UTC).plusMinutes(30).getMinute();
        swarm.skep("service create --name report --schedule '" + distantMinute + " * * * *' any echo report-written");
        swarm.skep("service update --env-add VERSION=2 report");

        // The managers hold the job back even while the leader's plug-in is stopped.
        VirtualHost leader = swarm.leader();
        leader.skep("bundle stop org.skep.jobs").expectSuccess();
        leader.skep("service update --env-add VERSION=3 report").expectSuccess();
        leader.skep("bundle start org.skep.jobs").expectSuccess();
        SwarmFixture.eventually(
                "the plug-in has started",
                () -> swarm.skep("service explain report").contains("next run at"));

        VirtualHost follower = swarm.followers().get(0);
        assertThat(follower.skep("service run --wait report").expectSuccess()).contains("report: run 1 succeeded");
        assertThat(SwarmFixture.table(follower, "service runs report", "Run", "State"))
                .containsExactly(List.of("1", "Succeeded"));
        assertThat(follower.skep("service ps -q report").expectSuccess().lines())
                .hasSize(1);
        SwarmFixture.eventually(
                "the run's output is in the log",
                () -> swarm.skep("service logs report").contains("report-written"));
    }

    private void assertFailedRunIsReported() {
        swarm.skep("service create --name broken --on-demand any false");
        assertThat(swarm.anyManager()
                        .skep("service run --wait broken")
                        .expect(1)
                        .err())
                .contains("broken: run 1 failed");
    }

    /** Returns the triggers of all listed runs, once a run that was due after the given time has succeeded. */
    private Optional<List<String>> triggersIfSucceededAfter(Instant time) {
        List<List<String>> runs = SwarmFixture.table(swarm.anyManager(), "service runs tick", "Trigger", "State");
        boolean succeeded = runs.stream()
                .filter(run -> run.get(1).equals("Succeeded"))
                .map(run -> Instant.parse(run.get(0).substring(SCHEDULE_TRIGGER.length())))
                .anyMatch(time::isBefore);
        return succeeded ? Optional.of(runs.stream().map(run -> run.get(0)).toList()) : Optional.empty();
    }
}
