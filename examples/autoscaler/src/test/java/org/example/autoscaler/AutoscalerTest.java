package org.example.autoscaler;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.TaskInfo;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

/** Runs the controller on an in-memory swarm. Each task reserves one CPU, and the target is half of that CPU. */
class AutoscalerTest {

    private static final String POLICY = "min=2,max=10,cpu=50";
    private static final Duration STEP = Duration.ofSeconds(5);

    private final TestSwarm swarm = new TestSwarm();

    @BeforeEach
    void start() {
        swarm.start(new Autoscaler());
    }

    @AfterEach
    void close() {
        List<Throwable> failures = List.copyOf(swarm.failures());
        swarm.close();
        assertThat(failures).isEmpty();
    }

    private static TestService service(String name, long replicas, String policy) {
        return TestService.replicated(name, replicas).reserveCpus(1).option(AutoscaleExtension.OPTION, policy);
    }

    private ServiceInfo web() {
        return swarm.view().service("web").orElseThrow();
    }

    private String explanation(String serviceId) {
        return String.join("\n", new AutoscaleExtension(swarm.swarm()).explain(serviceId));
    }

    /** Spreads a load over the tasks of {@code web} for some time, and returns the successive replica counts. */
    private List<Long> load(double cpus, Duration duration) {
        List<Long> counts = new ArrayList<>(List.of(web().definition().replicas()));
        for (long step = 0; step < duration.dividedBy(STEP); step++) {
            swarm.runTasks("web");
            List<TaskInfo> running = swarm.view().tasks(web().id()).stream()
                    .filter(task -> task.state() == TaskInfo.State.RUNNING)
                    .toList();
            running.forEach(task -> swarm.setCpu(task.id(), cpus / running.size()));
            swarm.advance(STEP);
            long count = web().definition().replicas();
            if (count != counts.getLast()) {
                counts.add(count);
            }
        }
        return counts;
    }

    @Test
    void growsInLimitedStepsWithoutRevisions() {
        String id = swarm.deploy(service("web", 2, POLICY));
        long revision = web().revision();

        assertThat(load(3.9, ofMinutes(2))).containsExactly(2L, 6L, 8L);

        assertThat(web().revision()).isEqualTo(revision);
        assertThat(explanation(id)).contains("scaled from 6 to 8", "CPU usage was 65%");
        assertThat(swarm.events())
                .extracting(TestSwarm.Event::attributes)
                .containsExactly(Map.of("from", "2", "to", "6"), Map.of("from", "6", "to", "8"));
    }

    @Test
    void stopsAtTheMaximum() {
        String id = swarm.deploy(service("web", 2, POLICY));

        assertThat(load(20, ofMinutes(2))).containsExactly(2L, 6L, 10L);
        assertThat(explanation(id)).contains("maximum of 10");
    }

    @Test
    void shrinksToTheMinimumAfterTheWindow() {
        String id = swarm.deploy(service("web", 8, POLICY));
        assertThat(load(4, ofMinutes(3))).containsExactly(8L);

        assertThat(load(0.1, ofMinutes(4))).containsExactly(8L);
        assertThat(explanation(id)).contains("stabilization window");

        assertThat(load(0.1, ofMinutes(2))).endsWith(2L);
    }

    @Test
    void aNewLeaderWaitsAWholeWindow() {
        swarm.deploy(service("web", 8, POLICY));
        load(0.1, ofMinutes(4));

        swarm.changeLeader();

        assertThat(load(0.1, ofMinutes(4))).containsExactly(8L);
        assertThat(load(0.1, ofMinutes(2))).endsWith(2L);
    }

    @Test
    void usesTheConfiguredWindow() {
        swarm.set(AutoscaleExtension.WINDOW, "30s");
        swarm.deploy(service("web", 8, POLICY));

        assertThat(load(0.1, ofMinutes(2))).endsWith(2L);
    }

    @Test
    void doesNotGrowWhileTasksHaveNoNode() {
        // A node has 64 CPUs, so only one task fits.
        String id = swarm.deploy(service("web", 2, POLICY).reserveCpus(40));

        assertThat(load(78, ofMinutes(1))).containsExactly(2L);
        assertThat(explanation(id)).contains("tasks have no node");

        swarm.addNode("worker1");
        assertThat(load(78, ofMinutes(1))).hasSizeGreaterThan(1);
    }

    @Test
    void appliesTheLimitsWithoutMeasurements() {
        String id = swarm.deploy(service("web", 1, POLICY));

        swarm.advance(ofMinutes(1));

        assertThat(web().definition().replicas()).isEqualTo(2);
        assertThat(explanation(id)).contains("outside the range 2 to 10");
    }

    @Test
    void zeroReplicasTurnAutoscalingOff() {
        String id = swarm.deploy(service("web", 0, POLICY));

        assertThat(load(1, ofMinutes(1))).containsExactly(0L);
        assertThat(explanation(id)).contains("no replicas");
    }

    @Test
    void anInvalidLabelAffectsNoOtherService() {
        String broken = swarm.deploy(service("broken", 1, "max=many"));
        swarm.deploy(service("web", 2, POLICY));

        assertThat(load(20, ofMinutes(2))).endsWith(10L);
        assertThat(explanation(broken)).contains("cannot scale", "max=many");
    }

    @Test
    void deletesTheStatusOfARemovedService() {
        swarm.deploy(service("web", 2, POLICY));
        swarm.advance(ofMinutes(1));
        assertThat(swarm.view().resources(Status.TYPE)).hasSize(1);

        swarm.removeService("web");
        swarm.advance(ofMinutes(1));

        assertThat(swarm.view().resources(Status.TYPE)).isEmpty();
    }
}
