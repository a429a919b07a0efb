package org.skep.ingress.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.ServiceInfo.UpdateState;
import org.skep.ingress.RouteController;
import org.skep.ingress.route.CanarySplit;
import org.skep.ingress.route.Route;
import org.skep.ingress.traffic.RevisionTrafficQuery;
import org.skep.ingress.traffic.RevisionTrafficQuery.Period;
import org.skep.testkit.FakeNodeQueries;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

/** Tests the weights and the error check with the real orchestrator, and with counts that the test provides. */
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
                    return new RevisionTrafficQuery.Response(
                            Map.of(id, new RevisionTrafficQuery.Traffic(periods, Map.of("/cart", 9L, "/", 1L))));
                }
            };
    private List<Period> periods = List.of();
    private boolean reachable = true;
    private String id;

    @BeforeEach
    void startUpdate() {
        swarm.start(new RouteController());
        swarm.start(new CanarySplitController());
        swarm.start(new ErrorRateCheck(new FakeNodeQueries(any -> reachable ? Optional.of(node) : Optional.empty())));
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
    void waitsForUnreachableNode() {
        reachable = false;
        pass(30);
        assertThat(service().reason()).endsWith("waiting for max-error-rate");
    }

    @Test
    void startsNoCanaryWhileAnOlderNodeRunsTheProxy() {
        String old = swarm.addNode("old");
        swarm.setFeatureLevel(old, 2);
        options.validate(web.definition(), List.of());
        swarm.deploy(web.image("example:3"));
        pass(10);
        assertThat(swarm.runningImages("web")).doesNotContain("example:3");
        assertThat(options.explain(id)).containsExactly("the update waits until Skep on node old is upgraded");

        swarm.setFeatureLevel(old, 3);
        pass(2);
        assertThat(swarm.runningImages("web")).contains("example:3");
        assertThat(options.explain(id)).isEmpty();
    }

    @Test
    void refusesNewOptionsWhileANodeIsOlder() {
        swarm.setFeatureLevel(swarm.addNode("old"), 2);
        TestService api = TestService.replicated("api", 1)
                .option(Route.OPTION, "api.test:80")
                .option(ReleaseOptions.MAX_ERROR_RATE, "2");
        assertThatThrownBy(() -> options.validate(api.definition(), List.of()))
                .hasMessageContaining("Skep on old does not support --update-max-error-rate yet");
    }

    @Test
    void refusesInvalidOptions() {
        assertThatThrownBy(() -> options.validate(
                        web.option(ReleaseOptions.CANARY_WEIGHT, "101").definition(), List.of()))
                .hasMessageContaining("invalid --update-canary-weight '101'");
        assertThatThrownBy(() -> options.validate(web.option(Route.OPTION, "").definition(), List.of()))
                .hasMessageContaining("the service has no route");
    }
}
