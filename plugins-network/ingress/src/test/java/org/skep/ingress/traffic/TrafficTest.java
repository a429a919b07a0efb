package org.skep.ingress.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.alert.Condition;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.ingress.RouteController;
import org.skep.ingress.monitor.TrafficConditions;
import org.skep.ingress.route.Route;
import org.skep.testkit.FakeNodeQueries;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

/** Tests the counts of two nodes, and the alert that depends on them. */
class TrafficTest {

    private final TestSwarm swarm = new TestSwarm();
    private final Map<String, TrafficCounters> nodes = new HashMap<>();
    private final NodeQueries queries =
            new FakeNodeQueries(node -> Optional.ofNullable(nodes.get(node)).map(Handler::new));
    private final TrafficConditions source = new TrafficConditions(swarm.swarm(), queries);

    private record Handler(TrafficCounters counters)
            implements NodeQueryHandler<TrafficQuery.Arguments, TrafficQuery.Response> {

        @Override
        public NodeQuery<TrafficQuery.Arguments, TrafficQuery.Response> query() {
            return TrafficQuery.QUERY;
        }

        @Override
        public TrafficQuery.Response handle(TrafficQuery.Arguments arguments) {
            return counters.recent(arguments.window());
        }
    }

    @BeforeEach
    void start() {
        swarm.addNode("worker");
        swarm.start(new RouteController());
        swarm.deploy(TestService.replicated("web", 1).option(Route.OPTION, "a.test:80"));
        swarm.view()
                .nodes()
                .forEach(node -> nodes.put(
                        node.id(), new TrafficCounters(() -> swarm.now().toEpochMilli())));
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    /** Sends the requests to each node. */
    private void send(int count, int status, int millis) {
        String line = "::1 ::1 " + status + " " + millis + " " + millis + " -- task-1 - a.test a.test GET /";
        nodes.values()
                .forEach(node -> IntStream.range(0, count)
                        .forEach(i -> node.add(Request.observe(line, 0).orElseThrow())));
    }

    @ParameterizedTest
    @CsvSource({"50, ABANDONED", "1200, ERROR"})
    void closedRequestIsAnErrorOnlyAfterALongWait(int millis, RequestResult result) {
        String line = "::1 ::1 -1 " + millis + " -1 CH task-1 -/-/1000 a.test a.test GET /";

        assertThat(Request.observe(line, 0).orElseThrow().result()).isEqualTo(result);
    }

    @Test
    void addsUpTheLastMinuteOfAllNodes() throws InterruptedException {
        send(1_000, 500, 9_000);
        swarm.advance(Duration.ofSeconds(5));
        for (int second = 0; second < 60; second++) {
            send(9, 200, 3);
            send(1, 503, 400);
            swarm.advance(Duration.ofSeconds(1));
        }

        SwarmTraffic.Sum sum = SwarmTraffic.collect(queries, swarm.view(), Duration.ofMinutes(1))
                .of(List.of("a.test"));
        assertThat(sum.rate()).isCloseTo(20, within(0.7));
        assertThat(sum.counts().errorPercent()).isEqualTo(10);
        assertThat(sum.counts().p95Seconds()).isBetween(0.25, 0.5);
        assertThat(nodes.values().iterator().next().totals().values())
                .extracting(Counts::requests)
                .containsExactly(1_600L, 1_600L);
    }

    @Test
    void dropsTheTotalsOfTasksAndRoutesWithoutRequests() {
        TrafficCounters counters = nodes.values().iterator().next();
        send(1, 200, 1);
        for (int hour = 0; hour < 8; hour++) {
            swarm.advance(Duration.ofHours(1));
            counters.add(Request.observe("::1 ::1 200 1 1 -- other-1 - a.test a.test GET /", 0)
                    .orElseThrow());
        }

        assertThat(counters.totals().values()).extracting(Counts::requests).containsExactlyInAnyOrder(8L, 9L);

        swarm.advance(Duration.ofHours(1));
        assertThat(counters.totals()).hasSize(2);
        swarm.advance(Duration.ofHours(7));
        assertThat(counters.totals()).isEmpty();
    }

    @Test
    void alertRequiresEnoughRequestsAndOutlastsABurst() {
        send(4, 500, 1);
        assertThat(source.conditions()).as("too few requests").isEmpty();
        send(100, 404, 1);
        assertThat(source.conditions()).as("a small share").isEmpty();

        send(10, 500, 1);
        Condition condition = source.conditions().get(0);
        assertThat(condition.type() + "/" + condition.subject()).isEqualTo("route-errors/a.test");
        swarm.advance(condition.delay().minusSeconds(10));
        assertThat(source.conditions()).isEmpty();
    }

    @Test
    void missingCountsDoNotResolveAnAlert() {
        nodes.clear();

        assertThatThrownBy(source::conditions).hasMessageContaining("no node reported its requests");
    }

    @Test
    void countsOfOtherNodesDoNotResolveAnAlert() {
        send(50, 500, 1);
        assertThat(source.conditions()).hasSize(1);
        swarm.advance(Duration.ofMinutes(2));
        String lost = nodes.keySet().iterator().next();
        TrafficCounters counters = nodes.remove(lost);
        assertThat(source.conditions()).hasSize(1);
        nodes.put(lost, counters);
        assertThat(source.conditions()).isEmpty();
    }

    @Test
    void keepsTheCountsOfAnUpdateForMoreThanAMinute() {
        TrafficCounters counters = nodes.values().iterator().next();
        List<Long> errors = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            errors.clear();
            counters.forEachLongPeriod(
                    List.of("task"), (age, task, counter) -> errors.add(counter.count(RequestResult.ERROR)));
            send(1, 500, 1);
            swarm.advance(Duration.ofSeconds(27));
        }

        assertThat(errors).hasSize(6).containsOnly(1L);
    }
}
