package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.simulation.host.Container;
import org.skep.simulation.manager.Clients;

/** Fixed examples of the rules of rollbacks. */
class RollbackTest {
    private static final String AFTER_MIGRATION = "depends_on: {migrate: {condition: service_completed_successfully}}";
    private final World world;

    RollbackTest() throws IOException {
        world = new World(1, 2);
    }

    @AfterEach
    void close() throws IOException {
        world.close();
        assertThat(world.violations).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"good1", "good2"})
    void plannedStopFailsNoRelease(String database) {
        String file =
                "web: {image: 'app:%s', x-skep: {update: {canary: 1}}}, db: {image: 'app:%s', deploy: {placement: {constraints: [node.hostname==host2]}}}";
        deploy("", file.formatted("good1", "good1"));
        deploy("--rollback-on-failure", file.formatted("good2", database));
        run("node drain --wait host2");
        assertThat(images("web")).containsExactlyInAnyOrder("app:good1", "app:good2");
    }

    @Test
    void releaseWaitsForUnchangedDependency() {
        String file =
                "web: {image: 'app:%s', depends_on: [db]}, db: {image: db, deploy: {placement: {constraints: [node.hostname==host2]}}}";
        deploy("", file.formatted("good1"));
        world.hosts.get(1).powerOff(/* orderly= */ false);
        world.time.advance(60);
        assertThat(deploy("--rollback-on-failure", file.formatted("good2")).output())
                .contains("did not converge");
        new Faults(world).endAll();
        world.time.advance(60);
        assertThat(images("web")).containsExactly("app:good2");
    }

    private Clients.Result deploy(String flags, String services) {
        Clients.Result result = world.run(
                Clients.ADMIN,
                "stack deploy --resolve-image never -c - " + flags + " app",
                "services: {" + services + "}");
        world.time.advance(30);
        return result;
    }

    private String run(String line) {
        Clients.Result result = world.run(line);
        assertThat(result.succeeded()).as(result.output()).isTrue();
        world.time.advance(30);
        return result.output();
    }

    private List<String> images(String service) {
        return world.working("app_" + service).stream().map(Container::image).toList();
    }
}
