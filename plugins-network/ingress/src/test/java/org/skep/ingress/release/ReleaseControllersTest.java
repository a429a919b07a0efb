package org.skep.ingress.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.ServiceInfo.UpdateState;
import org.skep.ingress.RouteController;
import org.skep.ingress.route.CanarySplit;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.TaskProbe;
import org.skep.ingress.traffic.OpenRequests;
import org.skep.ingress.traffic.RequestResult;
import org.skep.ingress.traffic.RevisionTrafficQuery;
import org.skep.ingress.traffic.RevisionTrafficQuery.Details;
import org.skep.ingress.traffic.RevisionTrafficQuery.Period;
import org.skep.ingress.traffic.RevisionTrafficQuery.Series;
import org.skep.testkit.FakeNodeQueries;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

/** Tests the weights and the error check with the real orchestrator, and with counts that the test provides. */
@Tag("slow")
class ReleaseControllersTest {
    private final TestSwarm swarm = new TestSwarm();
    private final ReleaseOptions options = new ReleaseOptions(swarm.swarm());
    private final TestService web = TestService.replicated("web", 2)
            .option(Route.OPTION, "shop.test:80")
            .label("skep.update.canary", "1")
            .option(ReleaseOptions.CANARY_WEIGHT, "5")
            .option(ReleaseOptions.MAX_ERROR_RATE, "2%");
    private final NodeQueryHandler<RevisionTrafficQuery.Arguments, RevisionTrafficQuery.Response> node =
            new NodeQueryHandler<>() {
                @Override
                public NodeQuery<RevisionTrafficQuery.Arguments, RevisionTrafficQuery.Response> query() {
                    return RevisionTrafficQuery.QUERY;
                }

                @Override
                public RevisionTrafficQuery.Response handle(RevisionTrafficQuery.Arguments arguments) {
                    return new RevisionTrafficQuery.Response(Map.of(
                            id, new RevisionTrafficQuery.Traffic(periods, Map.of("/cart", 9L, "/", 1L), details)));
                }
            };
    private List<Period> periods = List.of();
    private boolean reachable = true;
    private Details details = new Details(List.of(), OpenRequests.NONE, OpenRequests.NONE, 0);
    private boolean listening = true;
    private final TaskProbe probe =
            tasks -> tasks.stream().filter(task -> !listening).collect(Collectors.toMap(task -> task, task -> 80));
    private String id;

    @BeforeEach
    void startUpdate() {
        swarm.start(new RouteController());
        swarm.start(new CanarySplitController());
        swarm.start(new ErrorRateCheck(
                new FakeNodeQueries(any -> reachable ? Optional.of(node) : Optional.empty()), probe));
        swarm.start(new ClosedPortCheck(
                new FakeNodeQueries(any -> reachable ? Optional.of(node) : Optional.empty()), probe));
        id = swarm.deploy(web);
        pass(1);
        swarm.deploy(web.image("example:2"));
        pass(2);
    }

    @AfterEach
    void close() {
        assertThat(swarm.failures()).isEmpty();
        swarm.close();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            swarm.runTasks("web");
            swarm.advance(Duration.ofSeconds(1));
        }
    }

    private ServiceInfo service() {
        return swarm.view().service(id).orElseThrow();
    }

    private Optional<CanarySplit> split() {
        return swarm.view().get(CanarySplit.TYPE, id);
    }

    @Test
    void completesWithoutTraffic() throws InterruptedException {
        assertThat(split().orElseThrow().percent()).isEqualTo(5);
        assertThat(split().orElseThrow().stableTasks()).hasSize(2);
        swarm.swarm().update(tx -> tx.promote(id));
        pass(30);
        assertThat(swarm.runningImages("web")).containsExactly("example:2", "example:2");
        assertThat(service().updateState()).isEqualTo(UpdateState.NONE);
        assertThat(split()).isEmpty();
    }

    @Test
    void failsWhileWaitingForPromotionAndStopsRequestsToCanary() {
        swarm.changeLeader();
        pass(30);
        assertThat(service().reason()).endsWith("waiting for promotion");
        periods = List.of(new Period(0, 190, 0, 10, 10));
        details = new Details(List.of(), OpenRequests.NONE, new OpenRequests(1, 0, 0, 0), 0);
        pass(2);
        assertThat(service().updateMessage())
                .isEqualTo(
                        "update paused because the new tasks failed 100.0% of 10 requests, and the old tasks 0.0% of 190; most errors at /cart");
        assertThat(split().orElseThrow().percent()).isZero();
        swarm.rollBack("web");
        pass(2);
        assertThat(split()).isEmpty();
    }

    @Test
    void replacesNoTaskForACanaryThatDoesNotListen() throws InterruptedException {
        listening = false;
        swarm.swarm().update(tx -> tx.promote(id));
        pass(65);

        assertThat(service().updateMessage()).contains("paused", "has not accepted connections on port 80 for 60 s");
        assertThat(swarm.runningImages("web")).hasSize(3).containsOnlyOnce("example:2");
    }

    @Test
    void holdsThePromotionWithoutOtherChecksUntilTheCanaryListens() throws InterruptedException {
        listening = false;
        swarm.deploy(TestService.replicated("web", 2)
                .option(Route.OPTION, "shop.test:80")
                .label("skep.update.canary", "1")
                .image("example:3"));
        pass(3);
        swarm.swarm().update(tx -> tx.promote(id));
        swarm.changeLeader();
        pass(40);
        assertThat(swarm.runningImages("web")).hasSize(3).containsOnlyOnce("example:3");
        assertThat(service().reason()).endsWith("waiting for the canaries to respond on port 80");

        listening = true;
        pass(30);
        assertThat(swarm.runningImages("web")).containsExactly("example:3", "example:3");
    }

    @Test
    void waitsForACanaryThatListensLate() {
        listening = false;
        pass(40);
        listening = true;
        pass(40);

        assertThat(service().reason()).endsWith("waiting for promotion");
    }

    @ParameterizedTest
    @CsvSource({
        "ERROR, true, 0, 20, failed 100.0%",
        "ABANDONED, false, 0, 20, lost the client in 100.0%",
        "ABANDONED, false, 100, 10, waiting for promotion",
        "REJECTED, false, 10, 20, rejected 100.0%",
        "REJECTED, false, 0, 8, waiting for promotion"
    })
    void comparesEachKindOfFailure(RequestResult result, boolean longTerm, int ofOld, int ofNew, String message) {
        Series series = new Series(result, longTerm, List.of(new Period(0, 200, ofOld, 20, ofNew)));
        details = new Details(List.of(series), OpenRequests.NONE, OpenRequests.NONE, 0);
        pass(10);

        assertThat(service().updateMessage()).contains(message);
    }

    @ParameterizedTest
    @CsvSource({
        "a hang, 1, 0, 10, did not respond to 100.0%",
        "too early to decide, 1, 0, 0, waiting for max-error-rate",
        "long polling, 1, 200, 10, waiting for max-error-rate",
        "an outage, 60, 0, 10, waiting for max-error-rate"
    })
    void comparesRequestsThatStillWait(String situation, int oldWaiting, int oldSlow, int overdue, String message) {
        periods = List.of(new Period(0, 200, 0, 0, 0));
        details = new Details(
                List.of(), new OpenRequests(oldWaiting, 0, 0, 0), new OpenRequests(20, overdue, 0, 0), oldSlow);
        pass(10);

        assertThat(service().updateMessage()).as(situation).contains(message);
    }

    @Test
    void showsBothRevisionsInTheDashboard() {
        periods = List.of(new Period(0, 80, 0, 20, 10));

        DashboardSection.Content content = new RevisionSection(
                        swarm.swarm(), new FakeNodeQueries(any -> Optional.of(node)))
                .content(DashboardSection.Page.SERVICE, "web");

        assertThat(content.rows())
                .extracting(row ->
                        row.cells().subList(0, 3).stream().map(Cell::text).toList())
                .containsExactly(List.of("Canaries", "20", "50%"), List.of("Old tasks", "80", "0%"));
        assertThat(content.problem()).startsWith("Canaries fail");
    }

    @Test
    void waitsForUnreachableNode() {
        reachable = false;
        pass(30);
        assertThat(service().reason()).endsWith("waiting for max-error-rate");
    }

    @Test
    void refusesInvalidOptions() {
        assertThatThrownBy(() -> options.validate(
                        web.option(ReleaseOptions.CANARY_WEIGHT, "101").definition(), List.of()))
                .hasMessageContaining("invalid --update-canary-weight '101'");
        assertThatThrownBy(() -> options.validate(web.option(Route.OPTION, "").definition(), List.of()))
                .hasMessageContaining("the service has no route");
    }

    @ParameterizedTest
    @CsvSource({
        "a hang with few connections, true, 4, 0, 0, 0, 0, PAUSED",
        "a hang in the body, true, 0, 5, 0, 0, 0, PAUSED",
        "one long download, false, 0, 1, 0, 0, 0, UPDATING",
        "a hang without max-error-rate, false, 1, 0, 0, 0, 0, PAUSED",
        "a hang whose clients leave, false, 0, 0, 9, 0, 0, PAUSED",
        "one client that has left, false, 0, 0, 1, 0, 0, UPDATING",
        "long requests in both revisions, false, 0, 1, 0, 0, 3, UPDATING",
        "streams that clients have closed, false, 0, 0, 9, 9, 0, NONE",
        "no requests to the canary, false, 0, 0, 0, 0, 0, NONE"
    })
    void promotesNoCanaryThatCompletesNoRequest(
            String situation,
            boolean maxErrorRate,
            int waiting,
            int responding,
            int abandoned,
            int endedStreams,
            int oldResponding,
            UpdateState expected)
            throws InterruptedException {
        TestService plain = TestService.replicated("web", 2)
                .option(Route.OPTION, "shop.test:80")
                .label("skep.update.canary", "1");
        swarm.deploy((maxErrorRate ? web : plain).image("example:3"));
        pass(3);
        // The last minute has no requests, as when all clients wait for the canary.
        details = new Details(
                List.of(
                        new Series(RequestResult.ERROR, true, List.of(new Period(7, 12, 0, abandoned, 0))),
                        new Series(RequestResult.ABANDONED, true, List.of(new Period(7, 12, 0, abandoned, abandoned)))),
                new OpenRequests(0, 0, oldResponding, 0),
                new OpenRequests(waiting, waiting, responding, endedStreams),
                0);
        swarm.swarm().update(tx -> tx.promote(id));
        pass(65);

        assertThat(service().updateState()).as(situation).isEqualTo(expected);
        assertThat(swarm.runningImages("web")).hasSize(expected == UpdateState.NONE ? 2 : 3);
        if (expected == UpdateState.UPDATING) {
            periods = List.of(new Period(0, 0, 0, 1, 0));
            pass(30);
            assertThat(swarm.runningImages("web")).containsExactly("example:3", "example:3");
        }
    }

    @Test
    void completedHealthChecksDoNotHideStalledResponses() throws InterruptedException {
        periods = List.of(new Period(0, 150, 0, 10, 0));
        details = new Details(List.of(), OpenRequests.NONE, new OpenRequests(0, 0, 60, 0), 0);
        swarm.swarm().update(tx -> tx.promote(id));
        pass(65);

        assertThat(service().updateState()).isEqualTo(UpdateState.PAUSED);
    }

    @Test
    void hangCountsWithoutRequestsToTheOldTasks() throws InterruptedException {
        periods = List.of();
        details = new Details(List.of(), OpenRequests.NONE, new OpenRequests(4, 4, 0, 0), 0);
        swarm.swarm().update(tx -> tx.promote(id));
        pass(65);

        assertThat(service().updateState()).isEqualTo(UpdateState.PAUSED);
    }

    @Test
    void singleErrorDoesNotHoldThePromotion() throws InterruptedException {
        periods = List.of(new Period(0, 2, 1, 1, 1));
        swarm.swarm().update(tx -> tx.promote(id));
        pass(200);

        assertThat(service().updateState()).isEqualTo(UpdateState.NONE);
    }

    @Test
    void remembersAHangAfterTheOldTasksCountsHaveExpired() throws InterruptedException {
        periods = List.of(new Period(0, 3, 0, 0, 0));
        details = new Details(List.of(), OpenRequests.NONE, new OpenRequests(1, 1, 0, 0), 0);
        swarm.swarm().update(tx -> tx.promote(id));
        pass(10);
        periods = List.of();
        pass(55);

        assertThat(service().updateMessage()).contains("have not completed their requests for 60 s");
    }
}
