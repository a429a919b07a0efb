package org.skep.ingress.drain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.ingress.RouteController;
import org.skep.ingress.route.Route;
import org.skep.testkit.FakeNodeQueries;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class DrainControllerTest implements NodeQueryHandler<BusyTasks, BusyTasks> {

    private final TestSwarm swarm = new TestSwarm();
    private final TestService web = TestService.replicated("web", 1).option(Route.OPTION, "shop.test:80");
    private boolean reachable = true;
    private boolean busy = true;
    private String service;
    private String task;

    @Override
    public NodeQuery<BusyTasks, BusyTasks> query() {
        return BusyTasks.QUERY;
    }

    @Override
    public BusyTasks handle(BusyTasks request) {
        return busy ? request : new BusyTasks(List.of());
    }

    @BeforeEach
    void start() {
        swarm.start(new RouteController());
        swarm.start(new DrainController(new FakeNodeQueries(node -> reachable ? Optional.of(this) : Optional.empty())));
        service = swarm.deploy(web);
        swarm.runTasks("web");
        task = swarm.view().tasks(service).getFirst().id();
    }

    @AfterEach
    void close() {
        assertThat(swarm.failures()).isEmpty();
        swarm.close();
    }

    private Duration limit() {
        swarm.advance(Duration.ofSeconds(1));
        return swarm.view()
                .get(RequestDrain.TYPE, RequestDrain.NAME)
                .orElseThrow()
                .limit(service, task);
    }

    @Test
    void releasesATaskOnlyWhenEveryProxyReportsItIdle() {
        swarm.deploy(web.image("example:2"));
        assertThat(limit()).isEqualTo(Duration.ofSeconds(30));

        busy = false;
        reachable = false;
        swarm.changeLeader();
        assertThat(limit()).isEqualTo(Duration.ofSeconds(30));

        reachable = true;
        assertThat(limit()).isZero();
    }

    @Test
    void newLimitAppliesToAWaitingTask() {
        swarm.deploy(web.image("example:2"));
        swarm.deploy(web.image("example:2").option(DrainOption.GRACE_PERIOD, "5m"));
        assertThat(limit()).isEqualTo(Duration.ofMinutes(5));
    }

    @Test
    void removesItsResourceWithTheLastRoute() {
        assertThat(limit()).isPositive();
        swarm.removeService("web");
        swarm.advance(Duration.ofSeconds(1));
        assertThat(swarm.view().resources(RequestDrain.TYPE)).isEmpty();
    }
}
