package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.swarm.ServiceInfo;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.simulation.host.Container;
import org.skep.simulation.manager.Clients;

/** Stops and starts a stack with services of each mode. */
class StopStartTest extends StackFixture {
    private static final String SERVICES = db("db", "volumes: ['data:/data']") + """
              web: {image: web, depends_on: {db: {condition: service_started}, migrate: {condition: service_completed_successfully}}, deploy: {replicas: 3}}
              agent: {image: agent, deploy: {mode: global}}
              migrate: {image: migrate, command: finite, deploy: {mode: replicated-job}}
              report: {image: report, command: finite, deploy: {mode: replicated-job}, x-skep: {schedule: {cron: '* * * * *'}}}
              unused: {image: unused, deploy: {replicas: 0}}
            """;

    StopStartTest() throws IOException {
        super(2);
    }

    private List<ServiceSpec> specs() {
        return world.services().stream().map(Service::getSpec).toList();
    }

    private long starts(String service) {
        return world.log.stream()
                .filter(line -> line.contains("starts: app_" + service))
                .count();
    }

    @Test
    void stackKeepsItsReplicasAndDataAndPausesItsSchedules() {
        start(SERVICES);
        world.time.advance(60);
        List<ServiceSpec> before = specs();

        run("stack stop app");
        assertThat(world.hosts.stream().flatMap(host -> host.working().stream()))
                .allMatch(Container::isFinite);
        long reports = starts("report");
        run("stack stop app");
        world.manager.electLeader();
        world.time.advance(200);
        assertThat(world.hosts).allMatch(host -> host.working().isEmpty());
        assertThat(starts("report")).isEqualTo(reports);
        assertThat(world.manager.plugin("alerts").localView().services())
                .allMatch(service -> service.phase() == ServiceInfo.Phase.CONVERGED);

        run("stack start app");
        assertThat(hostsOf("db")).containsExactly("host1");
        assertThat(hostsOf("web")).hasSize(3);
        assertThat(hostsOf("agent")).hasSize(2);
        assertThat(specs()).isEqualTo(before);
        world.time.advance(60);
        assertThat(starts("report")).isEqualTo(reports + 1);
        assertThat(starts("migrate")).isOne();
    }

    @Test
    void dockersClientDoesNotStartAStoppedService() {
        start(SERVICES);
        run("service stop app_agent");

        Service agent = world.view().services().named("app_agent").orElseThrow();
        assertThat(world.clients
                        .dockerUpdate(
                                Clients.ADMIN,
                                agent,
                                spec -> spec.getTaskBuilder().setForceUpdate(1))
                        .succeeded())
                .isTrue();
        world.time.advance(20);

        assertThat(hostsOf("agent")).isEmpty();
        assertThat(deploy(SERVICES).succeeded()).isTrue();
        world.time.advance(20);
        assertThat(hostsOf("agent")).hasSize(2);
    }

    @Test
    void jobWithoutAScheduleCannotStop() {
        start(SERVICES);

        assertFails("service stop app_migrate", "a job without a schedule");
        assertFails("stack stop other", "other");
    }

    @ParameterizedTest
    @CsvSource({
        "service rollback app_db, false",
        "stack rollback app, false",
        "service rollback app_db, true",
        "stack rollback app, true"
    })
    void rollbackUndoesTheLastUpdateAndNotAStop(String rollback, boolean deploysWhileStopped) {
        start(db("db", "environment: {VERSION: '1'}"));
        String next = db("db", "environment: {VERSION: '2'}");
        if (deploysWhileStopped) {
            run("stack stop app");
            deploy(next);
        } else {
            deploy(next);
            world.time.advance(30);
            run("stack stop app");
            run("stack start app");
        }
        world.time.advance(30);

        run(rollback);

        assertThat(hostsOf("db")).hasSize(1);
        assertThat(specs().getFirst().getTask().getContainer().getEnvList()).containsExactly("VERSION=1");
    }
}
